from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from . import api
from .responses import items_of, unless
from .values import Fields, Time, to_rest


@dataclass(frozen=True)
class Schedules:
    """The operations on the recurring schedules of one collection."""

    _api: api.Api
    _gathered: api.Api
    """The same operations, for the calls that may share a request."""
    _names: tuple[str, str]
    """The database and the collection."""

    def put(self, id: str, schedule: api.ScheduleSpec | Fields) -> api.WrittenSchedule:
        """Creates a schedule, or replaces its definition. An equal definition changes nothing."""
        return self._gathered.put_schedule(*self._names, id, to_rest(schedule))

    def patch(self, id: str, patch: api.SchedulePatch | Fields) -> api.ScheduleChange:
        """Changes only the given fields. None resets a field."""
        return self._api.patch_schedule(*self._names, id, to_rest(patch))

    def get(self, id: str) -> api.Schedule | None:
        """Reads a schedule; None if none has this id."""
        return unless("E070", lambda: self._api.get_schedule(*self._names, id))

    def list(self) -> Iterator[api.Schedule]:
        """Lists schedules, in no particular order. Pages are read as the caller proceeds."""
        return items_of("schedules", self._api.list_schedules, *self._names)

    def delete(self, id: str) -> bool:
        """Deletes a schedule, and returns whether it existed. Its jobs that are already due go on."""
        return unless("E070", lambda: self._gathered.delete_schedule(*self._names, id)) is not None

    def pause(self, id: str) -> api.ScheduleChange:
        """Stops a schedule until it is resumed. Its jobs that are already due go on."""
        return self._api.pause_schedule(*self._names, id)

    def resume(self, id: str) -> api.ScheduleChange:
        """Ends a pause. The field "missed" decides about the times that have passed."""
        return self._api.resume_schedule(*self._names, id)

    def run(self, id: str, *, if_idle: bool | None = None) -> api.JobChange:
        """Creates an extra job that is due now, even during a pause. An unfinished job causes E005, unless the
        schedule allows an overlap. `if_idle` overrides that policy, so `False` forces the run."""
        return self._api.run_schedule(*self._names, id, if_idle=if_idle)

    def backfill(self, id: str, from_: Time, to: Time) -> api.BackfillResult:
        """Creates the missing jobs of a past range. The range includes both ends, and may have up to 1,000 times."""
        return self._api.backfill_schedule(*self._names, id, to_rest({"from": from_, "to": to}))

    def preview(self, timing: api.SchedulePreview | Fields) -> Sequence[api.ScheduleTime]:
        """Computes the next times of a timing. It stores nothing."""
        return self.explain(timing)["times"]

    def explain(self, timing: api.SchedulePreview | Fields) -> api.ScheduleTimes:
        """Works like preview, but also returns the timing's description and warning."""
        return self._api.preview_schedule(*self._names, to_rest(timing))
