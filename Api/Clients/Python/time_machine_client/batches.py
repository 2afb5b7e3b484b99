"""Creates any number of jobs. It reads them once, and holds only one page of them at a time."""
import json
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice
from typing import overload

from .api import BatchResult, JobSpec
from .errors import BatchError, TimeMachineError
from .values import Fields, json_of

PAGE_JOBS_MAX = 10_000
"""A node sorts the jobs of a lane only within one request, so a page has as many jobs as a node accepts."""
PAGE_BYTES_MAX = 16 * 1024 * 1024


class Results(Sequence[BatchResult]):
    """The results of several pages. It keeps each page as JSON, which takes a fraction of the memory of dicts."""

    def __init__(self) -> None:
        self._texts: list[str] = []
        self._starts = [0]
        self._open: tuple[int, list[BatchResult]] = (-1, [])

    def add(self, page: list[BatchResult]) -> None:
        """Appends a page, and makes its indexes count from the start of the batch."""
        for index, result in enumerate(page, len(self)):
            result["index"] = index
        self._texts.append(json.dumps(page, separators=(",", ":")))
        self._starts.append(len(self) + len(page))

    def __len__(self) -> int:
        return self._starts[-1]

    @overload
    def __getitem__(self, index: int) -> BatchResult: ...
    @overload
    def __getitem__(self, index: slice) -> list[BatchResult]: ...
    def __getitem__(self, index: int | slice) -> BatchResult | list[BatchResult]:
        if isinstance(index, slice):
            return [self[position] for position in range(len(self))[index]]
        position = range(len(self))[index]
        number = bisect_right(self._starts, position) - 1
        open_number, page = self._open
        if open_number != number:
            page = json.loads(self._texts[number])
            self._open = (number, page)
        return page[position - self._starts[number]]

    def simplified(self) -> Sequence[BatchResult]:
        """Returns an ordinary list if that is small."""
        return list(self) if len(self) <= PAGE_JOBS_MAX else self


class Batch:
    """One call that creates many jobs."""

    def __init__(self, jobs: Iterable[JobSpec | Fields], spec_of: Callable[[JobSpec | Fields], JobSpec]) -> None:
        self._spec_of = spec_of
        self._jobs = self._counted(jobs)
        self._results = Results()
        self._read_count = 0
        """The number of jobs that were asked for, including one at which the sequence has raised an error."""
        self._sent_count = 0

    def send(self, send_page: Callable[[list[JobSpec]], list[BatchResult]]) -> Sequence[BatchResult]:
        """Sends the pages one after another. Returns one result for each job."""
        has_failures = False
        try:
            for page in self._pages():
                self._sent_count += len(page)
                results = send_page(page)
                has_failures = has_failures or any(result.get("code") for result in results)
                self._results.add(results)
        except Exception as error:
            if not self._results:
                raise
            self._end_after(error)
            raise BatchError(self._results.simplified()) from error
        if has_failures:
            raise BatchError(self._results.simplified())
        return self._results.simplified()

    def _counted(self, jobs: Iterable[JobSpec | Fields]) -> Iterator[JobSpec | Fields]:
        self._read_count += 1
        for job in jobs:
            yield job
            self._read_count += 1
        self._read_count -= 1

    def _pages(self) -> Iterator[list[JobSpec]]:
        page: list[JobSpec] = []
        page_bytes = 0
        for job in self._jobs:
            text = json.dumps(self._spec_of(job), allow_nan=False, ensure_ascii=False, default=json_of)
            job_bytes = len(text.encode()) + 1
            if page and page_bytes + job_bytes > PAGE_BYTES_MAX:
                yield page
                page, page_bytes = [], 0
            # The page needs a copy, because a generator may change the same object for its next job.
            page.append(json.loads(text))
            page_bytes += job_bytes
            if len(page) == PAGE_JOBS_MAX:
                yield page
                page, page_bytes = [], 0
        if page:
            yield page

    def _end_after(self, cause: Exception) -> None:
        """Gives each remaining job a result, so that a caller who repeats the failed jobs loses none."""
        status, code, reason = 400, "E001", f"The job at index {self._read_count - 1} cannot be built: {cause!r}"
        unknown_until = 0
        if isinstance(cause, TimeMachineError):
            status, code, reason = cause.status or 503, cause.code or "E018", str(cause)
            unknown_until = self._sent_count if cause.may_have_taken_effect else 0
        try:
            for _ in self._jobs:
                continue
        except Exception as error:
            reason += f" The sequence has ended early: {error!r}"
        indexes = iter(range(len(self._results), self._read_count))
        while page := list(islice(indexes, PAGE_JOBS_MAX)):
            self._results.add([
                {"index": index, "status": status, "code": "E017" if index < unknown_until else code, "error": reason}
                for index in page])
