//! Takes over the terminal and restores it.
//!
//! In: frames. Out: the alternate screen of standard error. Keys are not echoed meanwhile and not
//! read. The terminal still turns Ctrl-C into a signal, so that a run can be interrupted even if
//! drawing hangs. The terminal is restored when this is dropped, and before a panic prints its
//! message; only SIGKILL leaves it as it is (`reset` helps).

use super::{draw, shown::ScreenContents};
use nix::sys::{
    signal::{SigSet, SigmaskHow, Signal},
    termios::{
        FlushArg, LocalFlags, SetArg, SpecialCharacterIndices, Termios, tcflush, tcgetattr,
        tcsetattr,
    },
};
use parking_lot::Mutex;
use ratatui::{
    Terminal,
    backend::CrosstermBackend,
    crossterm::{
        cursor::{Hide, Show},
        execute,
        terminal::{EnterAlternateScreen, LeaveAlternateScreen},
    },
};
use std::{
    io::{self, Write, stdin},
    sync::Once,
};
use text::outlet::Stream;

/// The terminal's state before it was taken over, until it is restored.
static TAKEN: Mutex<Option<Taken>> = Mutex::new(None);
static HOOK: Once = Once::new();

struct Taken {
    /// The settings of standard input, if it is a terminal.
    settings: Option<Termios>,
}

/// The terminal, taken over.
#[derive(Debug)]
pub struct Screen(Terminal<CrosstermBackend<Frame>>);

/// Collects a frame for standard error. Each changes the one before, so none may be dropped.
#[derive(Debug, Default)]
struct Frame(Vec<u8>);

impl Write for Frame {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Stream::Err.send(std::mem::take(&mut self.0));
        Ok(())
    }
}

impl Screen {
    /// Takes over the terminal.
    pub fn enter() -> std::io::Result<Self> {
        HOOK.call_once(|| {
            let earlier_hook = std::panic::take_hook();
            std::panic::set_hook(Box::new(move |panic| {
                give_back();
                // The message bypasses the queue, and must not land on the alternate screen.
                text::outlet::drain(|stalled| stalled.as_secs() > 0);
                earlier_hook(panic);
            }));
        });
        let settings = tcgetattr(stdin()).ok();
        *taken() = Some(Taken { settings: settings.clone() });
        if let Some(mut quiet) = settings {
            quiet.local_flags.remove(LocalFlags::ECHO | LocalFlags::ICANON);
            // Ctrl-Z would leave a suspended run on the alternate screen.
            quiet.control_chars[SpecialCharacterIndices::VSUSP as usize] =
                nix::libc::_POSIX_VDISABLE;
            let _ = tcsetattr(stdin(), SetArg::TCSANOW, &quiet);
        }
        let mut frame = Frame::default();
        let entered = execute!(&mut frame, EnterAlternateScreen, Hide);
        let terminal = entered.and_then(|()| Terminal::new(CrosstermBackend::new(frame)));
        terminal.map(Self).inspect_err(|_| give_back())
    }

    /// Draws a frame if the terminal has taken the last. Returns true if it is still ours.
    pub fn show(&mut self, shown: &ScreenContents) -> bool {
        // After a panic the terminal belongs to the panic's message. The lock is not held while
        // drawing: a panic in there restores the terminal, too.
        let is_ours = taken().is_some();
        is_ours
            && (Stream::Err.is_behind() || self.0.draw(|frame| draw::draw(frame, shown)).is_ok())
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        give_back();
    }
}

/// Restores the terminal, once.
pub fn give_back() {
    let Some(Taken { settings }) = taken().take() else { return };
    // The settings come first, and do not wait for the output, which may be blocked.
    if let Some(settings) = settings {
        // A job that was moved to the background must not be suspended before its verdict.
        let mask = SigSet::from(Signal::SIGTTOU).thread_swap_mask(SigmaskHow::SIG_BLOCK);
        // Keys that were typed meanwhile are discarded.
        let _ = tcflush(stdin(), FlushArg::TCIFLUSH);
        let _ = tcsetattr(stdin(), SetArg::TCSANOW, &settings);
        let _ = mask.and_then(|it| it.thread_set_mask());
    }
    // A terminal that went away needs no restoring.
    let mut frame = Frame::default();
    let _ = execute!(&mut frame, LeaveAlternateScreen, Show);
}

fn taken() -> parking_lot::MutexGuard<'static, Option<Taken>> {
    TAKEN.lock()
}
