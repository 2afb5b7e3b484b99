"""Describes an error of the application, whose own code may fail."""
import traceback

from .errors import DELAY_MS_MAX, RetryLater

ERROR_BYTES_MAX = 1024
TYPE_BYTES_MAX = 128
INNER_ERRORS_MAX = 10
STACK_BYTES_MAX = 2048
STACK_LINES_MAX = 10
# The outermost frames show the line of the handler, however deep in a library the error arose.
OUTER_FRAMES = 2
CUT_DELAY = ("runs again after a day, because a handler cannot choose a longer delay. "
             "To wait longer, schedule a new job.")


def text_of(error: BaseException, ending: str) -> str:
    """Returns the message, or else the type, and then the inner errors."""
    return _with_causes(_message_of(error) or type_of(error), error, ERROR_BYTES_MAX - len(ending)) + ending


def typed_text_of(error: BaseException) -> str:
    """Returns the name of the class, the message, and then the inner errors."""
    return _with_causes(_named(type(error).__name__, error), error, ERROR_BYTES_MAX)


def _with_causes(first: str, error: BaseException, bytes_max: int) -> str:
    text = first
    for inner in _inner_errors_of(error):
        text = f"{text.removesuffix('.')}; caused by {_named(type_of(inner), inner)}"
    return cut(text, bytes_max)


def stack_of(error: BaseException) -> str:
    """Returns the frames from the innermost cause outwards, without those of this package."""
    frames = [frame for link in reversed(_chain_of(error)) for frame in reversed(_frames_of(link))]
    lines = frames
    inner_count = min(len(frames), STACK_LINES_MAX + 1) - OUTER_FRAMES - 2
    while inner_count > 0 and not _fits(lines):
        gap = f"... {len(frames) - inner_count - OUTER_FRAMES} more frames"
        lines = [*frames[:inner_count], gap, *frames[-OUTER_FRAMES:]]
        inner_count -= 1
    return cut("\n".join(lines), STACK_BYTES_MAX)


def _fits(lines: list[str]) -> bool:
    return len(lines) <= STACK_LINES_MAX and len("\n".join(lines).encode(errors="replace")) <= STACK_BYTES_MAX


def _frames_of(error: BaseException) -> list[str]:
    return [f'File "{frame.f_code.co_filename}", line {line}, in {frame.f_code.co_name}'
            for frame, line in traceback.walk_tb(error.__traceback__)
            if frame.f_globals.get("__package__") not in (__package__, f"{__package__}.worker")]


def _chain_of(error: BaseException) -> list[BaseException]:
    """Follows the first member of each group, and the cause of each other error."""
    chain: dict[int, BaseException] = {}
    current: BaseException | None = error
    while current is not None and id(current) not in chain and len(chain) <= INNER_ERRORS_MAX:
        chain[id(current)] = current
        current = current.exceptions[0] if isinstance(current, BaseExceptionGroup) else _cause_of(current)
    return list(chain.values())


def _cause_of(error: BaseException) -> BaseException | None:
    return error.__cause__ if error.__suppress_context__ else error.__context__


def _named(name: str, error: BaseException) -> str:
    message = _message_of(error)
    return f"{name}: {message}" if message else name


def _message_of(error: BaseException) -> str:
    try:
        return cut(str(error), ERROR_BYTES_MAX).strip()
    except BaseException:  # The error's own code has failed, so the report has only its type.
        return ""


def type_of(error: BaseException) -> str:
    kind = type(error)
    is_known = kind.__module__ in ("builtins", "__main__", f"{__package__}.errors")
    return cut(kind.__name__ if is_known else f"{kind.__module__}.{kind.__name__}", TYPE_BYTES_MAX)


def _inner_errors_of(error: BaseException) -> list[BaseException]:
    """Returns the causes and the members of groups, each once, in the order of a walk into the depth."""
    found: dict[int, BaseException] = {}
    waiting = [error]
    while waiting and len(found) <= INNER_ERRORS_MAX:
        current = waiting.pop()
        if id(current) in found:
            continue
        found[id(current)] = current
        if (cause := _cause_of(current)) is not None:
            waiting.append(cause)
        if isinstance(current, BaseExceptionGroup):
            waiting.extend(reversed(current.exceptions[:INNER_ERRORS_MAX]))
    return list(found.values())[1:]


def delay_of(error: BaseException) -> int | None:
    """A subclass may not have called its base's constructor, or may have set any delay."""
    delay_ms = vars(error).get("delay_ms")
    return min(max(delay_ms, 0), DELAY_MS_MAX) if type(delay_ms) is int else None


def is_delay_cut(error: BaseException) -> bool:
    return issubclass(type(error), RetryLater) and vars(error).get("is_delay_cut") is True


def cut(text: str, bytes_max: int) -> str:
    return text[:bytes_max].encode(errors="replace")[:bytes_max].decode(errors="ignore")
