import base64
import math
import re
import time

from .placement import vnode_of
from .tries import JobTarget

LEADS_HEADER = "Time-Machine-Leads"
LEADS_FORM = re.compile(r"([0-9]{1,4}):([A-Za-z0-9+/]*)=*")
REFRESH_SECONDS = 1
AVOID_SECONDS = 60
"""No job is aimed at a node for this time after it has failed, or until it responds."""


class Leaders:
    """Remembers which of the configured addresses leads each vnode. A node reports only its own vnodes, so the client
    never learns another address. A wrong entry only costs a forward between nodes, so threads need no lock."""

    def __init__(self, node_count: int) -> None:
        self._nodes: list[int | None] = []
        self._ask_at = [-math.inf if node_count > 1 else math.inf] * node_count

    def choose(self, job: JobTarget, default: int) -> int:
        """Returns the job's leader, or else a node that can be asked whether it leads the job."""
        nodes = self._nodes
        vnode = vnode_of(job.database, job.collection, job.id, len(nodes)) if nodes and job.id else None
        if vnode is None:
            return default
        if (leader := nodes[vnode]) is not None:
            return leader
        return next((node for node, at in enumerate(self._ask_at) if at <= time.monotonic()), default)

    def begin_refresh(self, node: int) -> bool:
        """Returns whether the next request should ask a node for its vnodes."""
        is_due = self._ask_at[node] <= time.monotonic()
        if is_due:
            self._ask_at[node] = time.monotonic() + AVOID_SECONDS
        return is_due

    def read(self, node: int, header: str) -> None:
        """Reads the number of vnodes, a colon, and one bit for each vnode in base64. Ignores other forms."""
        parts = LEADS_FORM.fullmatch(header)
        if not parts or len(parts[2]) % 4 == 1:
            return
        bits = int.from_bytes(base64.b64decode(parts[2] + "=="), "little")
        others = {vnode: leader for vnode, leader in enumerate(self._nodes) if leader != node}
        self._nodes = [node if (bits >> vnode) & 1 else others.get(vnode) for vnode in range(int(parts[1]))]
        self._ask_at[node] = time.monotonic() + REFRESH_SECONDS

    def avoid(self, node: int) -> None:
        self._ask_at[node] = max(self._ask_at[node], time.monotonic() + AVOID_SECONDS)
        self._nodes = [None if leader == node else leader for leader in self._nodes]
