//! Sends the frames of a progress bar through the outlet, so that drawing never blocks.

use crate::outlet::Stream;
use indicatif::{ProgressDrawTarget, TermLike};
use parking_lot::Mutex;
use std::io;

const FRAMES_PER_S: u8 = 5;

/// Returns the place for a bar on stderr, which is hidden if that cannot show one.
pub(crate) fn on_stderr() -> ProgressDrawTarget {
    if ProgressDrawTarget::stderr().is_hidden() {
        return ProgressDrawTarget::hidden();
    }
    ProgressDrawTarget::term_like_with_hz(Box::<Frame>::default(), FRAMES_PER_S)
}

/// The frame that is being drawn.
#[derive(Debug, Default)]
struct Frame(Mutex<String>);

impl Frame {
    fn move_cursor(&self, steps: usize, direction: char) -> io::Result<()> {
        // A terminal reads zero steps as one.
        if steps == 0 { Ok(()) } else { self.write_str(&format!("\x1b[{steps}{direction}")) }
    }
}

impl TermLike for Frame {
    fn width(&self) -> u16 {
        let size = rustix::termios::tcgetwinsize(io::stderr()).ok();
        size.map(|it| it.ws_col).filter(|columns| *columns > 0).unwrap_or(80)
    }

    fn move_cursor_up(&self, steps: usize) -> io::Result<()> {
        self.move_cursor(steps, 'A')
    }

    fn move_cursor_down(&self, steps: usize) -> io::Result<()> {
        self.move_cursor(steps, 'B')
    }

    fn move_cursor_right(&self, steps: usize) -> io::Result<()> {
        self.move_cursor(steps, 'C')
    }

    fn move_cursor_left(&self, steps: usize) -> io::Result<()> {
        self.move_cursor(steps, 'D')
    }

    fn write_line(&self, line: &str) -> io::Result<()> {
        self.write_str(&format!("{line}\n"))
    }

    fn write_str(&self, text: &str) -> io::Result<()> {
        self.0.lock().push_str(text);
        Ok(())
    }

    fn clear_line(&self) -> io::Result<()> {
        self.write_str("\r\x1b[2K")
    }

    fn flush(&self) -> io::Result<()> {
        let mut frame = self.0.lock();
        Stream::Err.offer(std::mem::take(&mut frame));
        Ok(())
    }
}
