//! Lua scripts, which Redis runs atomically.
//!
//! An account is one hash, so that it expires or is evicted as a whole:
//!
//! | field | meaning |
//! |---|---|
//! | `e` | the epoch in which the other fields were written |
//! | `g` | the version, a random number; a value is stored only with the matching version |
//! | `v` | the value, if there is one |
//! | `m` and a number | a change in progress; nothing is cached while one exists |
//!
//! The shebang line declares each script as a write, so a server that has become a replica rejects
//! it.

/// Looks up an account. Arguments: `epoch known proposed lifetime`. Returns 1 (`Same`) or a list
/// that is empty (`Changing`), has a version (`Absent`), or has a version and a value.
pub const LOOK: &str = "#!lua
local key = KEYS[1]
local e, g, v = unpack(redis.call('HMGET', key, 'e', 'g', 'v'))
local own = (e and 1 or 0) + (g and 1 or 0) + (v and 1 or 0)
if redis.call('HLEN', key) > own then return {} end
if not g or e ~= ARGV[1] then
  redis.call('DEL', key)
  redis.call('HSET', key, 'e', ARGV[1], 'g', ARGV[3])
  redis.call('PEXPIRE', key, ARGV[4])
  return {ARGV[3]}
end
if g == ARGV[2] then return 1 end
if v then return {g, v} end
return {g}
";

/// Stores a value. Arguments: `epoch version lifetime [value]`. Returns 1 if it was stored.
pub const PUT: &str = "#!lua
local key = KEYS[1]
local e, g = unpack(redis.call('HMGET', key, 'e', 'g'))
if e ~= ARGV[1] or g ~= ARGV[2] then return 0 end
if redis.call('HLEN', key) > 2 + redis.call('HEXISTS', key, 'v') then return 0 end
if ARGV[4] then redis.call('HSET', key, 'v', ARGV[4]) end
redis.call('PEXPIRE', key, ARGV[3])
return 1
";

/// Marks the start of a change. Arguments: `change lifetime`. It runs even when memory is full,
/// because it adds less than it deletes.
pub const BEGIN: &str = "#!lua flags=allow-oom
local key = KEYS[1]
redis.call('HDEL', key, 'e', 'g', 'v')
redis.call('HSET', key, 'm' .. ARGV[1], 1)
redis.call('PEXPIRE', key, ARGV[2])
return 1
";

/// Marks the end of a change. Argument: `change`.
pub const END: &str = "#!lua flags=allow-oom
redis.call('HDEL', KEYS[1], 'e', 'g', 'v', 'm' .. ARGV[1])
return 1
";

/// Counts failed logins. Arguments: `attempt within share`. The keys hold one source's failures,
/// its share of the group's count, and the sum of the group's shares. Each is a hash of counts in
/// eight buckets of the time window, by the Redis server's clock. Returns the three counts.
pub const FAILURES: &str = "#!lua
local one, share, group = KEYS[1], KEYS[2], KEYS[3]
local within, most = tonumber(ARGV[2]), tonumber(ARGV[3])
local time = redis.call('TIME')
local step = math.floor((time[1] * 1000 + math.floor(time[2] / 1000)) / math.max(1, within / 8))
local function count(key)
  local sum, steps = 0, redis.call('HGETALL', key)
  for i = 1, #steps, 2 do
    local age = step - tonumber(steps[i])
    if age < 8 and age > -8 then sum = sum + tonumber(steps[i + 1])
    else redis.call('HDEL', key, steps[i]) end
  end
  return sum
end
local function add(key)
  redis.call('HINCRBY', key, step, 1)
  redis.call('PEXPIRE', key, within)
end
if ARGV[1] == 'failed' then
  add(one)
  if count(share) < most then add(share) add(group) end
elseif ARGV[1] == 'succeeded' then
  local left = count(share)
  redis.call('DEL', one, share)
  for back = 0, 7 do
    local there = tonumber(redis.call('HGET', group, step - back) or 0)
    local taken = math.min(there, left)
    if taken > 0 then
      redis.call('HINCRBY', group, step - back, -taken)
      left = left - taken
    end
  end
end
return {count(one), count(share), count(group)}
";
