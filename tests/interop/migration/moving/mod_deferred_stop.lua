-- Replaces mod_posix, and stops Prosody from a timer. Prosody 0.12 runs signal handlers between any two instructions.
-- If a session is half closed at that moment, its own handler fails, and the process ignores further signals.
module:set_global()

local is_requested = false
-- A handler belongs to the coroutine that sets it, and timers run in the main one.
module:add_timer(0, function()
  require("util.signal").signal("SIGTERM", function() is_requested = true end)
end)

module:add_timer(0.1, function()
  if not is_requested then return 0.1 end
  prosody.main_thread:run(function() prosody.shutdown("Received SIGTERM") end)
end)
