"""Describes an error of the application, whose own code may fail."""
from .errors import DELAY_MS_MAX, RetryLater

ERROR_BYTES_MAX = 1024
TYPE_BYTES_MAX = 128
INNER_ERRORS_MAX = 10
CUT_DELAY = ("runs again after a day, because a handler cannot choose a longer delay. "
             "To wait longer, schedule a new job.")


def text_of(error: BaseException, ending: str) -> str:
    """Returns the message, or else the type, and then the inner errors."""
    return _with_causes(_message_of(error) or type_of(error), error, ERROR_BYTES_MAX - len(ending)) + ending


def typed_text_of(error: BaseException) -> str:
    """Returns the name of the class, the message, and then the inner errors."""
    return _with_causes(_named(type(error).__name__, error), error, ERROR_BYTES_MAX)


def _with_causes(first: str, error: BaseException, bytes_max: int) -> str:
    causes = [_named(type_of(inner), inner) for inner in _inner_errors_of(error)]
    return cut("; caused by ".join([first, *causes]), bytes_max)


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
        cause = current.__cause__ if current.__suppress_context__ else current.__context__
        if cause is not None:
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
