//! Pools of read and write buffers. Connections borrow them only during I/O, so an idle connection
//! has none.

use parking_lot::Mutex;

/// The maximum number of buffers in each pool. Further ones are freed.
const MAX_POOLED: usize = 64;
/// The maximum capacity of a pooled write buffer.
const MAX_POOLED_BYTES: usize = 256 * 1024;
/// The size of a read buffer.
pub const READ_BYTES: usize = 16 * 1024;

static WRITE: Mutex<Vec<Vec<u8>>> = Mutex::new(Vec::new());
static READ: Mutex<Vec<Box<[u8; READ_BYTES]>>> = Mutex::new(Vec::new());

/// An initially empty write buffer, which returns to the pool on drop.
pub struct WriteBuffer(pub Vec<u8>);

/// A read buffer, which returns to the pool on drop.
pub struct ReadBuffer(Option<Box<[u8; READ_BYTES]>>);

/// Takes a write buffer from the pool, or creates one.
pub fn write_buffer() -> WriteBuffer {
    WriteBuffer(WRITE.lock().pop().unwrap_or_default())
}

/// Takes a read buffer from the pool, or allocates one. It may contain stale data.
pub fn read_buffer() -> ReadBuffer {
    let buffer = READ
        .lock()
        .pop()
        .unwrap_or_else(|| Box::new([0; READ_BYTES]));
    ReadBuffer(Some(buffer))
}

impl Drop for WriteBuffer {
    fn drop(&mut self) {
        let mut buffer = std::mem::take(&mut self.0);
        let mut kept = WRITE.lock();
        if kept.len() < MAX_POOLED && (1..=MAX_POOLED_BYTES).contains(&buffer.capacity()) {
            buffer.clear();
            kept.push(buffer);
        }
    }
}

impl Drop for ReadBuffer {
    fn drop(&mut self) {
        let mut kept = READ.lock();
        if let Some(buffer) = self.0.take()
            && kept.len() < MAX_POOLED
        {
            kept.push(buffer);
        }
    }
}

impl std::ops::Deref for ReadBuffer {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match &self.0 {
            Some(buffer) => &buffer[..],
            None => &[],
        }
    }
}

impl std::ops::DerefMut for ReadBuffer {
    fn deref_mut(&mut self) -> &mut [u8] {
        match &mut self.0 {
            Some(buffer) => &mut buffer[..],
            None => &mut [],
        }
    }
}
