"""The types and operations of the REST interface. Written by generate.py: do not edit."""
from collections.abc import Callable
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict, cast


class AcceptedIssuer(TypedDict):
    """An issuer whose tokens are accepted."""
    issuer: 'str'
    """The value of the claim `iss`."""
    audience: 'str'
    """The audience that its tokens must have."""
    audience_claim: 'str'
    """The claim that holds the audience."""


class Activity(TypedDict):
    """The attempts of a database in the last hour."""
    now: 'int'
    """The end of the hour, in milliseconds since 1970."""
    complete: 'bool'
    """False if attempts may be missing: a node did not respond, has crashed or left within the hour, or had no room
    to track them."""
    minutes: 'list[ActivityMinute]'
    """The last 60 minutes, oldest first. The last one has not ended yet."""
    lateness: NotRequired['Lateness | None']
    """The lateness of all routes. Absent if no request was sent."""
    expired: 'int'
    """The jobs that have expired, even if they are no longer stored. A node forgets its count when it restarts."""
    routes: 'list[RouteActivity]'
    """The routes: held ones first, then by failed attempts, dead jobs, succeeded attempts, and id."""


class ActivityMinute(TypedDict):
    """The attempts that ended in one minute."""
    at: 'int'
    """The start of the minute, in milliseconds since 1970."""
    succeeded: 'int'
    """The attempts that the recipient accepted."""
    failed: 'int'
    """All other attempts, including those without a connection."""


class AlertSpec(TypedDict):
    """Reports that a schedule has not succeeded in time, whatever the cause. A run of failures has one alert."""
    after_ms: 'int'
    """The alert is sent if neither a time's job nor a later one is delivered within this many milliseconds after
    the job was due. Time outside the `hours` of the schedule's route does not count."""
    route: 'str'
    """The route that gets the alert. It must exist, and should not be the schedule's own. 1 to 256 code points, no
    control characters, not one or two dots alone."""
    on_recovery: NotRequired['bool | None']
    """True to send the route a second job, with the state `recovered`, when the schedule is no longer overdue.
    Default: false."""


class Application(TypedDict):
    """An instance of an application, and all that its code declares."""
    instance: 'str'
    """A random id that this process keeps while it runs. 1 to 256 code points, no control characters, not one or
    two dots alone."""
    version: NotRequired['str | None']
    """Identifies the program's files. With `default_name`, instances of one version that declare different things
    are roles. 1 to 256 code points, no control characters, not one or two dots alone."""
    default_name: NotRequired['bool | None']
    """True if nobody has chosen the application's name, so that other roles or programs may have it too. Default:
    false."""
    phase: NotRequired['Literal["routes", "starting", "started", "running", "stopped"] | None']
    """`routes` applies only the routes, and `starting` applies everything. `started` also removes what no running
    version declares. `running` keeps the declarations in force. `stopped` says that the instance has ended, and
    needs no declarations. Default: `started`."""
    routes: NotRequired['list[DeclaredRoute] | None']
    """The routes."""
    schedules: NotRequired['list[DeclaredSchedule] | None']
    """The schedules."""
    put_schedules: NotRequired['list[str] | None']
    """The schedules that the instance has put by other requests, as `/COLLECTION/ID`, percent-encoded. They stay,
    and no longer count as declared."""
    seen: NotRequired['str | None']
    """The `seen` of the instance's previous response."""
    waited_ms: NotRequired['int | None']
    """The milliseconds since the previous response. Send 0 after a failed request, so that an outage does not count
    as the silence of other instances. Default: 0."""
    began_at: NotRequired['int | None']
    """When the instance began its start, in milliseconds since 1970. A local node that has started since then
    cancels the waiting jobs that it has created for a removed schedule. Other nodes ignore it."""


class ApplicationPage(TypedDict):
    """A page of the applications of a database."""
    applications: 'list[ListedApplication]'
    """In a stable order."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class Attempt(TypedDict):
    """An attempt."""
    n: 'int'
    """The number of the attempt, from 1. A debounced job shows the last failure of the version that it has replaced
    as number 0."""
    at: 'int'
    """When it was sent, in milliseconds since 1970."""
    status: NotRequired['int | None']
    """The recipient's HTTP status. Absent if there was no response."""
    error: NotRequired['str | None']
    """Why the attempt failed. Absent if it succeeded."""
    ms: 'int'
    """The time from sending to the outcome, in milliseconds."""
    message: NotRequired['str | None']
    """The worker's description of the failure, or the first 1 KiB of the response if the route has
    `keep_responses`. It can contain any characters, so show it as text."""
    trace_id: NotRequired['str | None']
    """The id of the attempt's trace. Absent if it has none."""
    worker: NotRequired['str | None']
    """The name of the worker. Absent if it is unknown."""
    error_type: NotRequired['str | None']
    """The class of the worker's error. Absent if it has given none."""
    error_stack: NotRequired['str | None']
    """The first frames of that error. Only the newest attempt with a stack keeps it."""


Backfill = TypedDict('Backfill', {
    'from': 'int | str',
    'to': 'int | str',
})


class BackfillResult(TypedDict):
    """The result of a backfill. A key without the scope `read` gets only `status`, `created_count`."""
    status: 'str'
    """Always `ok`."""
    created_count: 'int'
    """The number of jobs that were created."""
    filled_count: NotRequired['int']
    """The number of times that had already had their jobs."""
    warning: NotRequired['str | None']
    """Why the jobs are not sent now. Usually absent."""


class BackupPage(TypedDict):
    """A page of a backup."""
    kind: 'Literal["schedules", "jobs", "databases", "keys", "routes"]'
    """The kind of records in the page."""
    count: 'int'
    """The number of records."""
    offset: 'int'
    """The highest offset of the vnode or the routes."""
    due: 'list[int]'
    """When each unfinished job is due, in milliseconds since 1970."""
    active_routes: 'list[RouteName]'
    """The routes of the page that are not paused."""
    losses: NotRequired['list[int] | None']
    """When a repair or a recovery may have lost data, in milliseconds since 1970. If the pages of a backup have a
    time that the backup before it lacks, keep that earlier backup. Absent if there are none."""
    data: 'str'
    """The content."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class BatchResult(TypedDict):
    """The result of one job of a batch: the fields of a change, or those of an error."""
    index: 'int'
    """The position of the job in the batch, from 0."""
    status: 'int'
    """The HTTP status that a request for this job alone would return."""
    id: NotRequired['str | None']
    """The id of the job."""
    version: NotRequired['int | None']
    """The current version of the job."""
    offset: NotRequired['int | None']
    """The log index of the change."""
    state: NotRequired['Literal["scheduled", "claimed", "retrying", "delivered", "dead", "unknown", "cancelled", "expired"] | None']
    """The state of the job."""
    created: NotRequired['bool | None']
    """True if the request created the job, false if a job with this id existed."""
    trigger_time: NotRequired['int | None']
    """The trigger time, in milliseconds since 1970."""
    earlier_attempts: NotRequired['int | None']
    """How many requests of the replaced version were sent. They may have arrived, with another `webhook-id`. Absent
    if there were none."""
    warning: NotRequired['str | None']
    """A likely mistake in the job, which was created anyway. Usually absent."""
    error: NotRequired['str | None']
    """The error message."""
    code: NotRequired['str | None']
    """The stable code of the error."""
    details: NotRequired['ErrorDetails | None']
    """More about the error, such as the field and its limit, or the current version."""


class BatchResults(TypedDict):
    """The results of a batch."""
    results: 'list[BatchResult]'
    """In the order of the jobs."""


class Caller(TypedDict):
    """The key of the request."""
    name: 'str'
    """The name of the key. `anonymous` for a request without a key, if the settings allow such requests. For a
    token, `oidc:SUBJECT`, or `oidc-NAME:SUBJECT` if its issuer has a name in the settings."""
    scopes: 'list[str]'
    """What the key allows."""
    expires_at: NotRequired['int | None']
    """When the key expires, in milliseconds since 1970. Absent if it never expires."""


class Certificate(TypedDict):
    """A certificate."""
    subject: 'str'
    """The subject."""
    expires_at: 'int'
    """When it expires, in milliseconds since 1970."""


class Cluster(TypedDict):
    """The cluster."""
    fingerprint: NotRequired['str | None']
    """Tells this cluster from others, also from one that has replaced it. The names of its backups have it."""
    vnode_count: 'int'
    """The number of vnodes."""
    replica_target: 'int'
    """The number of replicas of each vnode."""
    system_leader: 'str | None'
    """The node that leads the system group."""
    feature_level: 'int'
    """The feature level of the cluster."""
    feature_level_held_by: 'list[str]'
    """The nodes that do not support a higher feature level yet."""
    nodes: 'list[Node]'
    """Ordered by number."""
    vnodes: 'list[VNode]'
    """Ordered by number."""
    replicas: 'list[OpenReplica]'
    """The replicas of all nodes that respond, also those of vnodes without a leader. Ordered by vnode; those of the
    system group come first."""


class ClusterConfiguration(TypedDict):
    """The configuration of the cluster."""
    vnodes: 'int'
    """The number of vnodes. It never changes."""
    replicas: 'int'
    """The number of replicas of each vnode."""


class ClusterHealth(TypedDict):
    """The health of the cluster, as the responding node sees it."""
    status: 'Literal["green", "yellow", "red"]'
    """`red`: a vnode or the system group has no leader. `yellow`: all have one, but there are other problems. Dead
    jobs are listed as a problem, but leave the status `green`."""
    problems: 'list[ClusterProblem]'
    """Everything that needs attention, the worst first."""
    leaderless_vnodes: 'list[int]'
    """The numbers of the vnodes that have no leader. Their jobs cannot be read, changed or sent."""
    under_replicated_vnodes: 'list[int]'
    """The numbers of the vnodes that have a leader, but too few up-to-date replicas."""
    down_nodes: 'list[str]'
    """The nodes of the plan that do not respond."""


class ClusterProblem(TypedDict):
    """Something in the cluster that needs attention."""
    code: 'str'
    """A stable name. Later versions may add names."""
    status: 'Literal["green", "yellow", "red"]'
    """The best status that the cluster can have with this problem."""
    message: 'str'
    """The problem, for people."""


class Count(TypedDict):
    """The number of matching jobs."""
    total: 'int'
    """The number in all states together."""
    states: 'StateCounts'
    """The number in each state."""
    exact: 'bool'
    """False if the time for counting ran out. The numbers are then lower bounds."""


class CreatedKey(TypedDict):
    """A new API key."""
    id: 'str'
    """The id of the key."""
    name: 'str'
    """The name of the key. The audit log shows it."""
    scopes: 'list[str]'
    """What the key allows: `read:DB`, `write:DB`, `work:DB` or `admin:DB`, where `DB` is a database or `*`,
    `cluster:read` and `cluster:admin`. No scope includes another one, except that `admin:DB` includes `work:DB`."""
    source: 'Literal["cluster", "settings"]'
    """Where the key is stored: in the cluster, or in the settings of the node."""
    created_at: 'int'
    """When it was created, in milliseconds since 1970."""
    expires_at: NotRequired['int | None']
    """When the key expires, in milliseconds since 1970. Absent if it never expires."""
    key: 'str'
    """The key. Send it as `Authorization: Bearer KEY`. It is never shown again."""


class Database(TypedDict):
    """A database: the limits that were set for it, the limits in force, and how much of them is used."""
    routes_max: NotRequired['int | None']
    """The highest number of routes. A route of more than 4 KiB counts as several."""
    jobs_max: NotRequired['int | None']
    """The highest number of unfinished jobs."""
    job_bytes_max: NotRequired['int | None']
    """The highest number of bytes of stored jobs, including finished jobs that are still readable."""
    claims_max: NotRequired['int | None']
    """The highest number of open deliveries on each node."""
    request_bytes_max: NotRequired['int | None']
    """The memory for request bodies on each node, in bytes."""
    allow_networks: NotRequired['list[str] | None']
    """The private networks, addresses and host names that webhooks may reach. Each must be in the setting
    `Webhooks:AllowNetworks`. Absent: all of that setting."""
    finished_retention_ms: NotRequired['int | None']
    """How long delivered, cancelled and expired jobs stay readable, in milliseconds."""
    dead_retention_ms: NotRequired['int | None']
    """How long dead and unknown jobs stay readable, in milliseconds. By default, they stay until they are redriven
    or deleted."""
    keep_delivered: NotRequired['bool | None']
    """True if the delivered jobs of all routes keep their meta and attempts until their retention ends, so that
    they can be replayed."""
    db: 'str'
    """The name of the database."""
    effective: 'DatabaseLimits'
    """The limits in force."""
    usage: 'Usage'
    """The present usage."""
    version: 'int'
    """The version of the limits. Each change increases it. 0 if no limits were set."""
    fingerprint: NotRequired['str | None']
    """The same as the cluster's `fingerprint`, for a key that may only read this database. Absent in lists."""


class DatabaseChange(TypedDict):
    """The result of a change."""
    status: 'str'
    """Always `ok`."""
    db: 'str'
    """The name of the database."""
    version: 'int'
    """The current version of the limits."""
    warning: NotRequired['str | None']
    """The change was made, but is probably a mistake for this reason."""


class DatabaseDeletion(TypedDict):
    """The database was deleted."""
    status: 'str'
    """Always `ok`."""
    db: 'str'
    """The name of the database."""


class DatabaseLimits(TypedDict):
    """The limits of a database."""
    routes_max: NotRequired['int | None']
    """The highest number of routes. A route of more than 4 KiB counts as several."""
    jobs_max: NotRequired['int | None']
    """The highest number of unfinished jobs."""
    job_bytes_max: NotRequired['int | None']
    """The highest number of bytes of stored jobs, including finished jobs that are still readable."""
    claims_max: NotRequired['int | None']
    """The highest number of open deliveries on each node."""
    request_bytes_max: NotRequired['int | None']
    """The memory for request bodies on each node, in bytes."""
    allow_networks: NotRequired['list[str] | None']
    """The private networks, addresses and host names that webhooks may reach. Each must be in the setting
    `Webhooks:AllowNetworks`. Absent: all of that setting."""
    finished_retention_ms: NotRequired['int | None']
    """How long delivered, cancelled and expired jobs stay readable, in milliseconds."""
    dead_retention_ms: NotRequired['int | None']
    """How long dead and unknown jobs stay readable, in milliseconds. By default, they stay until they are redriven
    or deleted."""
    keep_delivered: NotRequired['bool | None']
    """True if the delivered jobs of all routes keep their meta and attempts until their retention ends, so that
    they can be replayed."""


class DatabasePage(TypedDict):
    """A page of databases."""
    databases: 'list[Database]'
    """Ordered by name."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class DatabaseSpec(TypedDict):
    """The limits of a database. Absent limits are reset to the defaults of the settings."""
    routes_max: NotRequired['int | None']
    """The highest number of routes. A route of more than 4 KiB counts as several."""
    jobs_max: NotRequired['int | None']
    """The highest number of unfinished jobs."""
    job_bytes_max: NotRequired['int | None']
    """The highest number of bytes of stored jobs, including finished jobs that are still readable."""
    claims_max: NotRequired['int | None']
    """The highest number of open deliveries on each node."""
    request_bytes_max: NotRequired['int | None']
    """The memory for request bodies on each node, in bytes."""
    allow_networks: NotRequired['list[str] | None']
    """The private networks, addresses and host names that webhooks may reach. Each must be in the setting
    `Webhooks:AllowNetworks`. Absent: all of that setting."""
    finished_retention_ms: NotRequired['int | None']
    """How long delivered, cancelled and expired jobs stay readable, in milliseconds."""
    dead_retention_ms: NotRequired['int | None']
    """How long dead and unknown jobs stay readable, in milliseconds. By default, they stay until they are redriven
    or deleted."""
    keep_delivered: NotRequired['bool | None']
    """True if the delivered jobs of all routes keep their meta and attempts until their retention ends, so that
    they can be replayed."""


class DeclarationResult(TypedDict):
    """What a node has done for an instance."""
    changes: 'list[str]'
    """One sentence for each route or schedule that was created, changed or removed."""
    refused: 'list[RefusedDeclaration]'
    """The declarations that were refused. After a refused route, a start applies no schedule."""
    warnings: 'list[DeclarationWarning]'
    """The problems that the application should log."""
    former_routes: 'list[str]'
    """The routes that only earlier versions have declared. They may still have jobs. Empty for a key that may not
    read."""
    settled: 'bool'
    """True if the phase `started` would change nothing now, so the instance may leave it out."""
    next_in_ms: 'int'
    """When to send the phase `running`, in milliseconds from now. A version that sends nothing for 90 s counts as
    gone."""
    seen: 'str'
    """Send it with the instance's next request."""


class DeclarationWarning(TypedDict):
    """A probable mistake."""
    subject: 'str'
    """What it is about."""
    text: 'str'
    """The problem and its remedy."""


class DeclaredFields(TypedDict):
    """A route or a schedule that an application declares."""
    id: 'str'
    """Its id."""
    collection: NotRequired['str | None']
    """The collection of a schedule."""
    fields: 'list[str]'
    """The fields that each start of the application sets."""
    job_type: NotRequired['str | None']
    """The class of the job type whose route it is."""


class DeclaredRoute(TypedDict):
    """A route that an application declares."""
    id: 'str'
    """The id. 1 to 256 code points, no control characters, not one or two dots alone."""
    fields: 'Any'
    """An object with the fields that each start sets, as in a PUT. A field that a later version leaves out returns
    to its default, unless an operator has changed it."""
    defaults: NotRequired['Any']
    """An object with further fields that only a new route gets, such as `paused`."""
    job_type: NotRequired['str | None']
    """The class of the job type whose route it is. The route is refused if another application has it for another
    class, unless both are `named`. 1 to 256 code points, no control characters, not one or two dots alone."""
    named: NotRequired['bool | None']
    """True if the code has chosen the id, and not derived it from the class. Default: false."""


class DeclaredSchedule(TypedDict):
    """A schedule that an application declares."""
    id: 'str'
    """The id. 1 to 256 code points, no control characters, not one or two dots alone."""
    fields: 'Any'
    """An object with the fields that each start sets, as in a PUT. A field that a later version leaves out returns
    to its default, unless an operator has changed it."""
    collection: 'str'
    """The collection of the schedule and its jobs. 1 to 256 code points, no control characters, not one or two dots
    alone."""
    meta: 'Any'
    """The data of each job, byte for byte."""
    own: NotRequired['bool | None']
    """True if it is the one schedule of its collection's job type. If its id changes, it is created only after the
    former one has been deleted. Default: false."""
    relative: NotRequired['list[str] | None']
    """Those of `start_at`, `anchor_at` and `anchor_local` that the code computes from its clock. Such a time never
    replaces an earlier one, so restarts do not postpone the next run."""


class DelayEstimate(TypedDict):
    """Estimates the delay that a route's rate and hours cause, if each job needs one attempt. Times are in
    milliseconds since 1970."""
    over_rate_from: NotRequired['int | None']
    """From when jobs wait over a second for the rate. Absent if they never do."""
    outside_hours: 'int'
    """The number of jobs that are due while the route is closed."""
    outside_hours_from: NotRequired['int | None']
    """When the first of these jobs is due. Absent if there is none."""
    lateness_max_ms: NotRequired['int | None']
    """The highest `lateness_ms`, which counts from the opening. Absent if the route is paused, or needs more than a
    year for its jobs."""
    wait_max_ms: NotRequired['int | None']
    """The longest wait of a due job, with closed hours. Absent in the same cases."""
    backlog_ends_at: NotRequired['int | None']
    """When the last job that waits over a second is sent. Absent in the same cases, and if no job waits for the
    rate or hours."""
    left_out: NotRequired['list[str] | None']
    """The causes that the estimate ignores, so jobs may wait longer: `lanes`, `retries`, the speed of the
    `recipient` or `workers`, `expiry`, `overlap`, `new_jobs` and `bursts`. It also has `concurrency`, `claims_max`
    and `prefer_new` if they are set."""


class Disk(TypedDict):
    """The disk of one of a node's directories."""
    name: 'Literal["data", "log"]'
    """The directory."""
    free_bytes: 'int'
    """The space that the node may still use."""
    size_bytes: 'int'
    """The size of the disk."""


class Done(TypedDict):
    """The change was made."""
    status: 'str'
    """Always `ok`."""


class Drain(TypedDict):
    """A drain of a node."""
    for_ms: NotRequired['int | None']
    """How long the drain lasts. Default: 10 minutes."""


class Duration(TypedDict):
    """How long attempts have lasted until their response, report or timeout. Percentiles are rounded up by at most
    a quarter."""
    p50_ms: 'int'
    """The median, in milliseconds."""
    p99_ms: 'int'
    """The 99th percentile, in milliseconds."""
    max_ms: 'int'
    """The highest value, in milliseconds."""


class ErrorDetails(TypedDict):
    """More about the error, such as the field and its limit, or the current version."""
    version: NotRequired['int | None']
    """The current version of the job or route."""
    created_at: NotRequired['int | None']
    """After a create: when the existing job was created, in milliseconds since 1970."""
    same_content: NotRequired['bool | None']
    """After a create: true if the existing job has the content of the request."""
    unfinished: NotRequired['int | None']
    """After a delete of a route: its number of unfinished jobs."""


class EventPage(TypedDict):
    """The changes of jobs since a cursor."""
    events: 'list[JobEvent]'
    """The changes. Each job's changes are in order."""
    gap: 'bool'
    """True if changes were lost. The page is then empty, and its cursor skips all past changes."""
    more: 'bool'
    """True if the next page should be read at once. Otherwise, wait for a moment."""
    cursor: 'str'
    """Send it as `cursor` to get the next page."""


class Extend(TypedDict):
    """The leases to extend."""
    leases: 'list[str]'
    """The values of `lease` that a pull has returned."""
    lease_ms: NotRequired['int | None']
    """The new length, in milliseconds. A lease never becomes shorter. Default: its current length."""
    worker: NotRequired['str | None']
    """The name under which operators see the worker. 1 to 256 code points, no control characters, not one or two
    dots alone."""
    progress: NotRequired['list[Progress] | None']
    """New progress of some of the jobs. Needs protocol 2."""


class FailedAttempt(TypedDict):
    """A failed attempt."""
    at: 'int'
    """When it ended, in milliseconds since 1970."""
    status: NotRequired['int | None']
    """The recipient's HTTP status. Absent if there was no response."""
    error: 'str'
    """Why it failed, as in the attempts of a job."""
    job: 'JobName'
    """Its job."""
    message: NotRequired['str | None']
    """The first 256 characters of the attempt's message. Absent if it has none."""


class FillPage(TypedDict):
    """A page with which to fill losses."""
    data: NotRequired['str | None']
    """The `data` of the page. If it is absent, the response describes the losses."""
    begun_at: 'str'
    """When the backup began: milliseconds since 1970, or RFC 3339. It identifies the backup, which fills only later
    losses."""
    offset: 'int'
    """The highest offset of all pages of the backup. At most 2^36."""
    offset_verified: NotRequired['bool | None']
    """True if `offset` comes from a backup whose checksum was verified. It may then be up to 2^37 - 2^32."""
    db: NotRequired['str | None']
    """Fill only this database. Set it too if the backup has only one."""
    complete: NotRequired['bool | None']
    """True, without `data`, once all pages were sent. This backup then fills the present losses no more."""


class FillResult(TypedDict):
    """What a page has filled."""
    filled: 'int'
    """The number of jobs, schedules, routes or databases that were written."""
    in_doubt: 'int'
    """The number of jobs in doubt among them."""
    paused: 'list[PausedRecord]'
    """The routes and schedules that were written paused, although they were active in the backup."""
    paused_again: NotRequired['list[PausedRecord] | None']
    """The existing routes and schedules that have got the pause of the backup, because they were created again
    without it. Absent if there are none."""
    losses: 'list[GroupLoss]'
    """For a request without `data`: the groups that have a loss, as they were before it."""


class Filter(TypedDict):
    """The conditions of a bulk operation."""
    collection: NotRequired['str | None']
    """Only jobs of this collection."""
    route: NotRequired['str | None']
    """Only jobs of this route."""
    states: NotRequired['list[str] | None']
    """Only jobs in one of these states."""
    id_prefix: NotRequired['str | None']
    """Only jobs whose ids begin with this text."""
    lane_id: NotRequired['str | None']
    """Only jobs with this id after any key in braces."""
    tags: NotRequired['dict[str, Any] | None']
    """Only jobs that have all of these tags."""
    reason: NotRequired['str | None']
    """Only dead and unknown jobs with this reason."""
    due_from: NotRequired['int | None']
    """Only jobs that are due at this time or later, in milliseconds since 1970."""
    due_to: NotRequired['int | None']
    """Only jobs that are due before this time, in milliseconds since 1970."""
    finished_from: NotRequired['int | None']
    """Only jobs that finished at this time or later, in milliseconds since 1970."""
    finished_to: NotRequired['int | None']
    """Only jobs that finished before this time, in milliseconds since 1970."""


class FilterSpec(TypedDict):
    """Selects jobs. A job must meet every condition that is set."""
    collection: NotRequired['str | None']
    """Only jobs of this collection. 1 to 256 code points, no control characters, not one or two dots alone."""
    route: NotRequired['str | None']
    """Only jobs of this route. 1 to 256 code points, no control characters, not one or two dots alone."""
    states: NotRequired['list[str] | None']
    """Only jobs in one of these states. By default, `cancel` takes all unfinished jobs, `run` scheduled and
    retrying ones, `move` scheduled ones, `redrive` dead and unknown ones, `replay` delivered ones that have kept
    their meta, and `delete` all. With the reason `in_doubt`, `cancel` takes unknown jobs. A redrive skips jobs in
    doubt, unless it names that reason or only `unknown`."""
    id_prefix: NotRequired['str | None']
    """Only jobs whose ids begin with this text."""
    lane_id: NotRequired['str | None']
    """Only jobs with this id after any key in braces: `42` selects `{a}42`."""
    tags: NotRequired['dict[str, Any] | None']
    """Only jobs that have all of these tags."""
    reason: NotRequired['str | None']
    """Only dead and unknown jobs with exactly this `reason`."""
    due_from: NotRequired['int | None | str']
    """Only jobs that are due at this time or later: milliseconds since 1970, or an RFC 3339 time."""
    due_to: NotRequired['int | None | str']
    """Only jobs that are due before this time."""
    finished_from: NotRequired['int | None | str']
    """Only jobs that finished at this time or later."""
    finished_to: NotRequired['int | None | str']
    """Only jobs that finished before this time."""


Forecast = TypedDict('Forecast', {
    'from': 'int',
    'window_ms': 'int',
    'step_ms': 'int',
    'overdue': 'int',
    'stored': 'list[int]',
    'coming': 'list[int]',
    'exact': 'bool',
    'routes': 'list[RouteForecast]',
    'routes_omitted': 'int',
})


class GatheredCall(TypedDict):
    """One call of a gathering. Set one of `create`, `cancel` and `action`."""
    create: NotRequired['JobSpec | None']
    """The job to create."""
    cancel: NotRequired['str | None']
    """The id of the job to cancel. 1 to 256 code points, no control characters, not one or two dots alone."""
    action: NotRequired['Literal["put", "move", "run", "redrive", "replay", "give-up"] | None']
    """Another change of the job `id`: `put`, or the last segment of the operation's path."""
    id: NotRequired['str | None']
    """With `action`: the id of the job. 1 to 256 code points, no control characters, not one or two dots alone."""
    body: NotRequired['Any']
    """The `JobSpec` of a `put`, or the `JobMove` of a `move`."""
    if_waiting: NotRequired['bool | None']
    """With `put`: its query parameter of this name."""
    debounce: NotRequired['bool | None']
    """With `put`: its query parameter of this name."""
    wait_max_ms: NotRequired['int | None']
    """With `put`: its query parameter of this name."""
    if_schedules_idle: NotRequired['bool | None']
    """With `create`: its query parameter of this name."""
    if_version: NotRequired['int | None']
    """Not with `create`: the version that the call requires, like `If-Match`."""
    if_absent: NotRequired['bool | None']
    """Not with `create`: true if the job must not exist, like `If-None-Match: *`."""
    idempotency_key: NotRequired['str | None']
    """The `Idempotency-Key` of this call. Default: one made of that header and the call's position."""
    traceparent: NotRequired['str | None']
    """The W3C trace of this call."""
    tracestate: NotRequired['str | None']
    """The W3C state of that trace."""


class GatheredResult(TypedDict):
    """The response that a call of a gathering would have got alone."""
    index: 'int'
    """The position of the call, from 0."""
    status: 'int'
    """The HTTP status."""
    retry_after: NotRequired['int | None']
    """With 429 and 503: wait this number of seconds before you try again."""
    body: NotRequired['Any']
    """The body of the call's own operation, such as a `JobChange`, or a `Problem`."""


class GatheredResults(TypedDict):
    """The results of a gathering."""
    results: 'list[GatheredResult]'
    """One for each call, in any order."""


class GatheredScheduleCall(TypedDict):
    """One call of a gathering of schedules."""
    action: 'Literal["put", "get", "delete"]'
    """The HTTP method of the call's own operation."""
    id: 'str'
    """The id of the schedule."""
    body: NotRequired['Any']
    """The `ScheduleSpec` of a `put`."""
    if_version: NotRequired['int | None']
    """The version that a change requires, like `If-Match`."""
    if_absent: NotRequired['bool | None']
    """True if a change requires that the schedule does not exist, like `If-None-Match: *`."""
    idempotency_key: NotRequired['str | None']
    """The `Idempotency-Key` of a change. Default: one made of that header and the call's position."""


class GivingUp(TypedDict):
    """When a route gives up on a job whose attempts all fail at once, and all count. The pauses are random, so the
    times are estimates. A job's own mode or expiry, or a delay that its handler asks for, changes them."""
    attempts: 'int'
    """The typical number of attempts. It is exact if `attempts_max` ends the retries before `retry_for_ms` does."""
    after_ms: 'int'
    """The typical time from the first attempt to the last, in milliseconds."""
    after_low_ms: 'int'
    """The start of the range that has this time for 9 of 10 jobs."""
    after_high_ms: 'int'
    """The end of that range."""
    text: 'str'
    """The same in sentences for people, with the route's other limits. The wording may change."""


class Group(TypedDict):
    """A collection or a route, with the number of its jobs."""
    name: 'str'
    """The name of the collection, or the id of the route."""
    total: 'int'
    """The number of jobs in all states together."""
    states: 'StateCounts'
    """The number in each state."""


class GroupLoss(TypedDict):
    """A group that has a loss."""
    vnode: NotRequired['int | None']
    """The vnode. Absent for the system group."""
    state: 'Literal["open", "filled", "earlier"]'
    """`open` if the backup can fill a loss, `filled` if it has done so, and `earlier` if it began after all
    losses."""


class GroupPage(TypedDict):
    """A page of collections or routes."""
    groups: 'list[Group]'
    """Ordered by name. A page that is not the last may be short or empty."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class HeaderName(TypedDict):
    """A header."""
    name: 'str'
    """The name."""


class Health(TypedDict):
    """The state of this process."""
    status: 'str'
    """Always `ok`."""
    reason: 'str'
    """The reason."""


Histogram = TypedDict('Histogram', {
    'from': 'int',
    'step_ms': 'int',
    'counts': 'list[int]',
    'exact': 'bool',
})


class History(TypedDict):
    """The attempts of a route or a database over an hour, a day or a week."""
    now: 'int'
    """The end of the period, in milliseconds since 1970."""
    complete: 'bool'
    """False if attempts may be missing: a node did not respond, has crashed or left within the period, or had no
    room to track them."""
    step_ms: 'int'
    """The time that each point covers, in milliseconds."""
    points: 'list[HistoryPoint]'
    """60 minutes, 24 hours or 168 hours, oldest first. The last one has not ended yet."""
    attempts: 'list[PastAttempt]'
    """The route's last failures and a few of its last successes, newest first."""
    changes: 'list[RouteEvent]'
    """The route's events in the period, newest first."""


class HistoryPoint(TypedDict):
    """The attempts that ended in one minute or hour."""
    at: 'int'
    """Its start, in milliseconds since 1970."""
    succeeded: 'int'
    """The attempts that the recipient accepted."""
    failed: 'int'
    """All other attempts, including those without a connection."""
    lateness: NotRequired['Lateness | None']
    """The highest figures among the nodes. Absent if no request was sent."""
    duration: NotRequired['Duration | None']
    """The highest figures among the nodes. Absent if no attempt has ended."""


class Hours(TypedDict):
    """The local times at which attempts may begin."""
    time_zone: 'str'
    """The IANA time zone of the times and dates."""
    open: 'list[OpeningRange]'
    """The ranges in which the route is open."""
    closed_dates: NotRequired['list[str] | None']
    """Dates that are closed from midnight to midnight. Absent if there are none."""


class HoursSpec(TypedDict):
    """The local times at which attempts may begin."""
    time_zone: NotRequired['str | None']
    """The IANA or Windows time zone of the times and dates. Default: `UTC`."""
    open: 'list[OpeningRangeSpec]'
    """The ranges in which the route is open. They may overlap."""
    closed_dates: NotRequired['list[str] | None']
    """Dates that are closed from midnight to midnight, such as `2027-12-25`."""


class Job(TypedDict):
    """A job."""
    id: 'str'
    """The id of the job."""
    db: 'str'
    """The database of the job."""
    collection: 'str'
    """The collection of the job."""
    state: 'JobState'
    """The state of the job."""
    reason: NotRequired['str | None']
    """Why a dead or unknown job has failed, as a short text that jobs with the same cause share. It is also a
    filter. Absent in other states. `in_doubt` means that the job may have been cancelled or delivered in a state
    that was lost. Such a job stays until you redrive or cancel it."""
    version: 'int'
    """The version of the job. It rises when the job is replaced, moved or replayed."""
    trigger_time: 'int'
    """The trigger time, in milliseconds since 1970."""
    nominal_time: NotRequired['int | None']
    """For the job of a schedule: the time that it stands for, in milliseconds since 1970."""
    route: 'str'
    """The route that the job is sent to."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often the job may be sent. Absent if the route defines it."""
    expire_after_ms: NotRequired['int | None']
    """If the job is later than this number of milliseconds, it expires. Absent if it never expires."""
    meta: NotRequired['Any']
    """The data to send. Absent after it was deleted."""
    tags: NotRequired['dict[str, Any] | None']
    """The tags of the job. Absent if it has none."""
    created_at: 'int'
    """When the job was created, in milliseconds since 1970."""
    started_at: NotRequired['int | None']
    """When the attempt under way began, in milliseconds since 1970. Absent if there is none."""
    finished_at: NotRequired['int | None']
    """When the job finished, in milliseconds since 1970. Absent if it is unfinished."""
    attempt_count: 'int'
    """The number of attempts, including one under way."""
    attempts: NotRequired['list[Attempt] | None']
    """The newest attempts of a job that still has its meta. The entry `route_deleted` or an entry for a failed
    connection may stand for no attempt: `attempt_count` has the exact number."""
    last_attempt: NotRequired['Attempt | None']
    """The last attempt of a finished job, without the texts of its error. Absent if there was none. A job keeps it
    even without `attempts`."""
    last_status: NotRequired['int | None']
    """The recipient's HTTP status in the last attempt. Only delivered, cancelled and expired jobs have it."""
    lateness_ms: NotRequired['int | None']
    """How many milliseconds late the last attempt was sent."""
    next_attempt_at: NotRequired['int | None']
    """When the next attempt of a waiting job is due, in milliseconds since 1970. If its route is closed then, this
    is the next opening."""
    waits_for_opening: NotRequired['bool | None']
    """True if `next_attempt_at` is an opening of the route. Absent otherwise."""
    stopped: NotRequired['bool | None']
    """True if the job was deleted during an attempt."""
    webhook_id: NotRequired['str | None']
    """The `webhook-id` of all attempts of this version. Absent in lists and searches."""
    progress: NotRequired['Any']
    """The value that a worker has last reported as its progress. Absent if there is none."""
    worker: NotRequired['str | None']
    """The worker that runs the job. Absent if there is none, or it has given no name."""
    lane: NotRequired['Lane | None']
    """The lane of the job. Absent if it has none."""
    waits_in_lane: NotRequired['bool | None']
    """True if the job waits for a slot in its lane. It may then be sent after `next_attempt_at`."""
    blocked_by: NotRequired['str | None']
    """For a job that waits in its lane: the id of the job that has held its slot longest. Absent in lists and
    searches."""
    lane_waits_until: NotRequired['int | None']
    """If the recipient has refused a job of its lane, and that delays this job: the end of the lane's wait, in
    milliseconds since 1970. It is usually the time in `Retry-After`. Absent in lists and searches."""
    successor: NotRequired['Successor | None']
    """The debounced version that follows this one. Absent if there is none."""


class JobChange(TypedDict):
    """The result of a change."""
    status: 'str'
    """Always `ok`."""
    id: 'str'
    """The id of the job."""
    version: 'int'
    """The current version of the job. Each change increases it."""
    offset: 'int'
    """The log index of the change."""
    state: 'JobState'
    """The state of the job."""
    created: 'bool'
    """True if the request created the job, false if a job with this id existed."""
    warning: NotRequired['str | None']
    """A likely mistake in the change, which was made anyway. Usually absent."""
    trigger_time: 'int'
    """The trigger time, in milliseconds since 1970."""
    earlier_attempts: NotRequired['int | None']
    """How many requests of the replaced version were sent. They may have arrived, with another `webhook-id`. Absent
    if there were none."""
    successor: NotRequired['Successor | None']
    """The new version, if it waits behind an earlier one that may still be sent. Absent if it has replaced the
    job."""


class JobDeletion(TypedDict):
    """The result of a delete."""
    status: 'str'
    """Always `ok`."""
    id: 'str'
    """The id of the job."""
    version: 'int'
    """The version of the job."""
    outcome: 'Literal["won", "stopped", "erased"]'
    """`won`: the job was never attempted. `stopped`: it was attempted. `erased`: it was dead or unknown."""
    attempts: 'int'
    """The number of attempts, including one under way."""


class JobEvent(TypedDict):
    """A job got a new state or a new version, or was deleted."""
    collection: 'str'
    """The collection."""
    id: 'str'
    """The id of the job."""
    route: 'str'
    """The route of the job."""
    state: 'JobState'
    """The state after the change. For a deleted job, its last state."""
    version: 'int'
    """The version after the change."""
    at: 'int'
    """When the change was made, in milliseconds since 1970."""
    deleted: NotRequired['bool | None']
    """True if a bulk operation or a schedule has removed the job."""


class JobMove(TypedDict):
    """A new trigger time. Set either `trigger_time` or `delay_ms`."""
    trigger_time: NotRequired['int | None | str']
    """When to send the job: milliseconds since 1970, or an RFC 3339 time. A job with a past time is sent
    immediately. At most 100 years ahead."""
    delay_ms: NotRequired['int | None']
    """Send the job after this number of milliseconds. At most 100 years."""


class JobName(TypedDict):
    """The name of a job within its database."""
    collection: 'str'
    """The collection."""
    id: 'str'
    """The id of the job."""


class JobPage(TypedDict):
    """A page of jobs."""
    jobs: 'list[Job]'
    """The jobs."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class JobSpec(TypedDict):
    """A job to create. Set either `trigger_time` or `delay_ms`. Unknown fields are refused."""
    id: NotRequired['str | None']
    """The id of the job. If it is absent, the cluster chooses one. 1 to 256 code points, no control characters, not
    one or two dots alone."""
    trigger_time: NotRequired['int | None | str']
    """When to send the job: milliseconds since 1970, or an RFC 3339 time. A job with a past time is sent
    immediately. At most 100 years ahead."""
    delay_ms: NotRequired['int | None']
    """Send the job after this number of milliseconds. At most 100 years."""
    route: 'str'
    """The route that the job is sent to. It belongs to the same database. 1 to 256 code points, no control
    characters, not one or two dots alone."""
    meta: NotRequired['Any']
    """The data to send, byte for byte: any JSON value of at most 256 KiB and 64 levels. Default: `{}`."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often the job may be sent. Default: the `mode` of the route."""
    expire_after_ms: NotRequired['int | None']
    """The job expires if it is not sent within this many ms after its trigger time. Default: it never expires."""
    tags: NotRequired['dict[str, Any] | None']
    """Up to 8 tags by which searches and bulk operations find the job, such as `{'customer':'7'}`. A name has 1 to
    64 ASCII letters, digits or `_ - . : /`. A value has 1 to 128 code points, and no comma or control character."""
    lane: NotRequired['LaneSpec | None']
    """Runs the jobs with the same key one at a time, or a few at a time. Default: no lane."""


class JoiningNode(TypedDict):
    """A node."""
    node_id: 'str'
    """The name of the node. 1 to 256 code points, no control characters, not one or two dots alone."""
    raft_address: NotRequired['str | None']
    """Ignored: the nodes know each other's addresses."""


class Key(TypedDict):
    """An API key, without the key itself."""
    id: 'str'
    """The id of the key."""
    name: 'str'
    """The name of the key. The audit log shows it."""
    scopes: 'list[str]'
    """What the key allows: `read:DB`, `write:DB`, `work:DB` or `admin:DB`, where `DB` is a database or `*`,
    `cluster:read` and `cluster:admin`. No scope includes another one, except that `admin:DB` includes `work:DB`."""
    source: 'Literal["cluster", "settings"]'
    """Where the key is stored: in the cluster, or in the settings of the node."""
    created_at: NotRequired['int | None']
    """When it was created, in milliseconds since 1970. Absent for keys in the settings."""
    expires_at: NotRequired['int | None']
    """When the key expires, in milliseconds since 1970. Absent if it never expires."""


class KeyDeletion(TypedDict):
    """The key is no longer accepted."""
    status: 'str'
    """Always `ok`."""
    id: 'str'
    """The id."""


class KeySpec(TypedDict):
    """An API key to create."""
    name: 'str'
    """The name of the key. No other key may have it. 1 to 256 code points, no control characters, not one or two
    dots alone."""
    scopes: 'list[str]'
    """What the key allows: `read:DB`, `write:DB`, `work:DB` or `admin:DB`, where `DB` is a database or `*`,
    `cluster:read` and `cluster:admin`. No scope includes another one, except that `admin:DB` includes `work:DB`."""
    expires_at: NotRequired['int | None']
    """When the key expires, in milliseconds since 1970. Absent if it never expires. An RFC 3339 time is also
    accepted."""


class Keys(TypedDict):
    """All keys."""
    keys: 'list[Key]'
    """The stored keys ordered by name, then those in the settings."""


class Lane(TypedDict):
    """The lane of a job."""
    key: 'str'
    """The text between the braces of the job's id."""
    concurrency: 'int'
    """How many jobs of the lane may run at once."""
    gap_ms: 'int'
    """The least time from the end of an attempt to the start of the next, in milliseconds."""


class LaneBlocker(TypedDict):
    """A job that holds a slot in its lane."""
    id: 'str'
    """The id of the job."""
    state: 'JobState'
    """The state of the job."""
    attempt_count: 'int'
    """The number of attempts, including one under way."""
    next_attempt_at: NotRequired['int | None']
    """When the next attempt is due, in milliseconds since 1970. Absent during an attempt."""


class LaneChange(TypedDict):
    """The state of a lane. A key without the scope `read` gets only `collection`, `key`, `concurrency`, `gap_ms`,
    `fixed_limits`."""
    collection: 'str'
    """The collection of the lane's jobs."""
    key: 'str'
    """The key of the lane."""
    concurrency: 'int'
    """How many jobs of the lane may run at once."""
    gap_ms: 'int'
    """The least time from the end of an attempt to the start of the next, in milliseconds."""
    fixed_limits: 'bool'
    """True if `PUT /lane` has set the limits. No job can then change them."""
    waiting_since: NotRequired['int | None']
    """The trigger time of the first job that waits for a slot, in milliseconds since 1970. Absent unless it has
    passed."""
    waiting_count: NotRequired['int']
    """The number of jobs that wait for a slot, whether or not they are due."""
    holder_count: NotRequired['int']
    """The number of jobs that hold a slot."""
    blocker: NotRequired['LaneBlocker | None']
    """The job that has held its slot longest. Absent for a moment between two jobs."""


class LaneLimits(TypedDict):
    """The limits of a lane. Unknown fields are refused."""
    concurrency: NotRequired['int | None']
    """How many jobs of the lane may run at once. With more than one, there is no order. In a lane that has a gap,
    more than one also needs a `gap_ms` of 0."""
    gap_ms: NotRequired['int | None']
    """The least time from the end of an attempt to the start of the next, in milliseconds. At most 30 days. A gap
    sets the concurrency to 1."""


class LanePage(TypedDict):
    """A page of lanes."""
    lanes: 'list[LaneSummary]'
    """A page that is not the last may be short or empty."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class LaneSpec(TypedDict):
    """A lane. The jobs of a collection that have the same key run one at a time, in the order of their trigger
    times. A job keeps its slot until it is finished, also between attempts. A limit that a job names applies to the
    whole lane, unless `PUT /lane` has fixed the limits. The lane keeps a limit that the job does not name."""
    key: NotRequired['str | None']
    """The text between the braces of the job's id, as in `{customer-7}invoice-3`. Required only if the job has no
    id. The chosen id then begins with the key in braces."""
    concurrency: NotRequired['int | None']
    """How many jobs of the lane may run at once. With more than one, there is no order. In a lane that has a gap,
    more than one also needs a `gap_ms` of 0. Default: as in the lane, and 1 for a new lane."""
    gap_ms: NotRequired['int | None']
    """The least time from the end of an attempt to the start of the next, in milliseconds. At most 30 days. A gap
    sets the concurrency to 1. Default: as in the lane, and 0 for a new lane."""


class LaneSummary(TypedDict):
    """The state of a lane."""
    collection: 'str'
    """The collection of the lane's jobs."""
    key: 'str'
    """The key of the lane."""
    concurrency: 'int'
    """How many jobs of the lane may run at once."""
    gap_ms: 'int'
    """The least time from the end of an attempt to the start of the next, in milliseconds."""
    fixed_limits: 'bool'
    """True if `PUT /lane` has set the limits. No job can then change them."""
    waiting_since: NotRequired['int | None']
    """The trigger time of the first job that waits for a slot, in milliseconds since 1970. Absent unless it has
    passed."""
    waiting_count: 'int'
    """The number of jobs that wait for a slot, whether or not they are due."""
    holder_count: 'int'
    """The number of jobs that hold a slot."""
    blocker: NotRequired['LaneBlocker | None']
    """The job that has held its slot longest. Absent for a moment between two jobs."""


class Lanes(TypedDict):
    """The blocked and the longest lanes of a database."""
    lanes: 'list[LaneSummary]'
    """The lanes in which due jobs wait, with the longest wait first. The others follow by length."""


class Lateness(TypedDict):
    """How late requests were sent. Percentiles are rounded up by at most a quarter."""
    p50_ms: 'int'
    """The median, in milliseconds."""
    p99_ms: 'int'
    """The 99th percentile, in milliseconds."""
    max_ms: 'int'
    """The highest value, in milliseconds."""


class LeaseResult(TypedDict):
    """The result for one lease."""
    status: 'Literal["held", "cancelled", "timed_out", "settled", "lost", "unavailable"]'
    """`held`: the lease is renewed. `cancelled`: it is renewed, but the work should stop. `timed_out`: it is not
    renewed. `settled`: the report is stored. `lost`: another worker may have the job. `unavailable`: there was no
    response in time, so repeat the request."""
    lease_ms: NotRequired['int | None']
    """The length of a renewed lease, in milliseconds from when the request was sent."""
    state: NotRequired['JobState | None']
    """The state of a settled job. It is `scheduled` if a successor has replaced the unfinished job."""


class LeaseResults(TypedDict):
    """The results of an extend or a settle."""
    results: 'list[LeaseResult]'
    """In the order of the leases."""
    warning: NotRequired['str | None']
    """A likely mistake in the request. Usually absent."""


class Links(TypedDict):
    """The templates of links from an attempt to other tools."""
    trace: 'str'
    """The address of its trace. Empty if none is set."""
    logs: 'str'
    """The address of its logs. Empty if none is set."""


class ListedApplication(TypedDict):
    """An application that has declared itself."""
    id: 'str'
    """The name of the application."""
    routes: 'list[DeclaredFields]'
    """The routes that it declares."""
    schedules: 'list[DeclaredFields]'
    """The schedules that it declares."""


class ListedWorker(TypedDict):
    """All workers that have one name. By default, these are the workers of one process."""
    name: 'str'
    """The first 128 bytes of the name, as in the attempts of a job."""
    version: NotRequired['str | None']
    """The version of its application. Absent if its last call had none."""
    client: NotRequired['str | None']
    """The first 128 characters of its `User-Agent`. Absent if its last call had none."""
    connected: 'bool'
    """True if it has called in the last 30 s."""
    busy: NotRequired['bool | None']
    """True if it has had no room for a job of one of its routes for 5 s. Otherwise absent."""
    last_contact_at: NotRequired['int | None']
    """When it last began a pull or an extend, in milliseconds since 1970. Absent if no node remembers that."""
    running: 'int'
    """The jobs whose leases it has extended, and still holds."""
    routes: 'list[WorkerRoute]'
    """Its routes, by id."""


class LostGroup(TypedDict):
    """A vnode or the system group that has lost its majority."""
    vnode: 'int | None'
    """The number of the vnode. `null` for the system group."""
    node: 'str'
    """The node on which it restarts."""
    survivor: 'bool'
    """True if that node has a replica of it. If not, it restarts empty."""
    complete_at: 'int'
    """Changes that were acknowledged after this time may be lost, in ms since 1970. 0 if all may be lost."""
    kept_count: 'int'
    """The unfinished jobs of the replica, or its routes in the system group."""


class Node(TypedDict):
    """A node."""
    node_id: 'str'
    """The name."""
    number: 'int'
    """The number of the node. 0 if it never joined the cluster."""
    zone: NotRequired['str | None']
    """Its zone. Absent if it has named none."""
    address: 'str | None'
    """The address for other nodes. `null` if the node does not run."""
    rest_address: 'str | None'
    """The address of its REST interface. `null` if it has none."""
    alive: 'bool'
    """True if the node responds."""
    planned: 'bool'
    """True if the node has joined the cluster."""
    ready: 'bool'
    """True if its `/readyz` returns 200."""
    leaders: 'int'
    """The number of vnodes that it leads."""
    replicas: 'int'
    """The number of replicas that it has."""
    clock_skew_ms: NotRequired['int | None']
    """How many milliseconds its clock is ahead of the other nodes' clocks. Absent if it does not respond."""
    storage_full: 'bool'
    """True if it accepts no new jobs, because its log or a disk is full."""
    disks: 'list[Disk]'
    """The disks of its directories. Empty if it does not respond."""


class Nodes(TypedDict):
    """The nodes."""
    nodes: 'list[Node]'
    """Ordered by number."""


class OpenReplica(TypedDict):
    """The status of a replica, as its own node reports it."""
    vnode: 'int | None'
    """The number of its vnode. `null` for a replica of the system group."""
    node: 'str'
    """The node of the replica."""
    role: 'Literal["leader", "follower", "candidate", "learner"]'
    """Its role. A learner does not vote."""
    term: 'int'
    """The newest Raft term that it knows."""
    applied_index: 'int'
    """The index of the last log entry that it has applied."""
    segments: 'int'
    """The number of segments that its rows have on disk."""
    segment_bytes: 'int'
    """The size of the rows in those segments, before compression."""
    memory_bytes: 'int'
    """The size of the rows in memory that wait for its next checkpoint."""


OpeningRange = TypedDict('OpeningRange', {
    'days': 'list[str]',
    'from': 'str',
    'to': 'str',
})


OpeningRangeSpec = TypedDict('OpeningRangeSpec', {
    'days': 'list[str]',
    'from': 'str',
    'to': 'str',
})


class Operation(TypedDict):
    """A bulk operation and its progress."""
    id: NotRequired['str | None']
    """The id of the operation. Absent in a dry run, and after a direct cancel."""
    db: 'str'
    """The database of its jobs."""
    action: 'Literal["cancel", "run", "redrive", "move", "delete", "replay"]'
    """The change that it makes to each job."""
    filter: 'Filter'
    """The jobs that it covers, with the states that the action has implied."""
    by_ms: NotRequired['int | None']
    """For `move`: the milliseconds that it moves each job by."""
    limit: NotRequired['int | None']
    """It covers at most this number of jobs. Absent if there is no limit."""
    state: 'Literal["dry_run", "running", "done", "stopped", "incomplete"]'
    """How far it has come. `incomplete`: the start failed on some vnodes. Repeat it with the same `Idempotency-
    Key`, or stop the operation."""
    expected: NotRequired['int | None']
    """The number of jobs that were counted just before the start. Absent if counting took too long."""
    changed: 'int'
    """The number of jobs that it has changed."""
    skipped: 'int'
    """The number of jobs that matched at the start, but that it could not change. For example, they were delivered
    or replaced meanwhile, or their route no longer exists."""
    warning: NotRequired['str | None']
    """Why it may not have the effect that you meant. Usually absent."""
    started_by: NotRequired['str | None']
    """The name of the key or token that has started it, as `GET /whoami` shows it. Absent if it is not known."""
    created_at: 'int'
    """When it was requested, in milliseconds since 1970."""
    finished_at: NotRequired['int | None']
    """When it ended, in milliseconds since 1970."""


class OperationChange(TypedDict):
    """A bulk operation and its progress. A key without the scope `read` gets only `id`, `db`, `action`, `state`."""
    id: NotRequired['str | None']
    """The id of the operation. Absent in a dry run, and after a direct cancel."""
    db: 'str'
    """The database of its jobs."""
    action: 'Literal["cancel", "run", "redrive", "move", "delete", "replay"]'
    """The change that it makes to each job."""
    filter: NotRequired['Filter']
    """The jobs that it covers, with the states that the action has implied."""
    by_ms: NotRequired['int | None']
    """For `move`: the milliseconds that it moves each job by."""
    limit: NotRequired['int | None']
    """It covers at most this number of jobs. Absent if there is no limit."""
    state: 'Literal["dry_run", "running", "done", "stopped", "incomplete"]'
    """How far it has come. `incomplete`: the start failed on some vnodes. Repeat it with the same `Idempotency-
    Key`, or stop the operation."""
    expected: NotRequired['int | None']
    """The number of jobs that were counted just before the start. Absent if counting took too long."""
    changed: NotRequired['int']
    """The number of jobs that it has changed."""
    skipped: NotRequired['int']
    """The number of jobs that matched at the start, but that it could not change. For example, they were delivered
    or replaced meanwhile, or their route no longer exists."""
    warning: NotRequired['str | None']
    """Why it may not have the effect that you meant. Usually absent."""
    started_by: NotRequired['str | None']
    """The name of the key or token that has started it, as `GET /whoami` shows it. Absent if it is not known."""
    created_at: NotRequired['int']
    """When it was requested, in milliseconds since 1970."""
    finished_at: NotRequired['int | None']
    """When it ended, in milliseconds since 1970."""


class OperationSpec(TypedDict):
    """A bulk operation to start. Unknown fields are refused."""
    action: 'Literal["cancel", "run", "redrive", "move", "delete", "replay"]'
    """The change to make to each job. `delete` removes jobs, but only cancels a claimed one."""
    filter: NotRequired['FilterSpec | None']
    """The jobs to change."""
    all: NotRequired['bool | None']
    """Must be true if the filter has no condition, so that a forgotten filter changes nothing."""
    by_ms: NotRequired['int | None']
    """For `move`: the milliseconds to move each job by. A negative number makes jobs earlier."""
    limit: NotRequired['int | None']
    """Cover at most this number of jobs. It is unspecified which ones."""
    dry_run: NotRequired['bool | None']
    """Only count the jobs, for up to 20 seconds, and change nothing."""


class Operations(TypedDict):
    """The recent bulk operations of a database."""
    operations: 'list[Operation]'
    """The running operations and the 50 newest ones, newest first."""


class PastAttempt(TypedDict):
    """An attempt of a route."""
    at: 'int'
    """When it ended, in milliseconds since 1970."""
    status: NotRequired['int | None']
    """The recipient's HTTP status. Absent if there was no response."""
    error: NotRequired['str | None']
    """Why it failed, as in the attempts of a job. Absent if it succeeded."""
    message: NotRequired['str | None']
    """The first 256 characters of the attempt's message. Absent if it has none."""
    job: 'JobName'
    """Its job."""


class PausedRecord(TypedDict):
    """A route, a schedule or a lane."""
    db: 'str'
    """The database."""
    collection: NotRequired['str | None']
    """The collection of a schedule or a lane. Absent for a route."""
    id: 'str'
    """The id."""


class PausedRoute(TypedDict):
    """A route."""
    db: 'str'
    """The database."""
    id: 'str'
    """The id."""


class Problem(TypedDict):
    """An error, with the members of RFC 9457 (Problem Details)."""
    error: 'str'
    """The error message."""
    code: 'str'
    """The stable code."""
    details: 'ErrorDetails'
    """More about the error, such as the field and its limit, or the current version."""
    type: 'str'
    """The path of the code's page."""
    title: 'str'
    """The name of the code."""
    status: 'int'
    """The HTTP status."""
    detail: 'str'
    """The same text as `error`."""


class Progress(TypedDict):
    """The progress of a running job."""
    lease: 'str'
    """One of the `leases`."""
    sequence: 'int'
    """Numbers the values of one lease from 1. A late request with a lower number is ignored."""
    value: 'Any'
    """Any JSON value except null, of up to 1024 bytes. The job shows it, and its next attempt gets it."""


class Pull(TypedDict):
    """A worker's request for jobs."""
    max: NotRequired['int | None']
    """The most jobs to return. Default: 1."""
    wait_ms: NotRequired['int | None']
    """How long to wait for the first job, in milliseconds. A pull waits at least 100. With 0, it also waits up to
    1,300 for due jobs that are already on their way. Default: 5000."""
    worker: NotRequired['str | None']
    """The name under which operators see the worker. 1 to 256 code points, no control characters, not one or two
    dots alone."""


class PulledJob(TypedDict):
    """A due job with its lease."""
    lease: 'str'
    """An opaque text that identifies this attempt in an extend or a settle."""
    collection: 'str'
    """The collection of the job."""
    id: 'str'
    """The id of the job."""
    meta: NotRequired['Any']
    """The data of the job."""
    webhook_id: 'str'
    """The same for all attempts of one version of a job. Store it to recognize a repeat."""
    attempt: 'int'
    """The number of the attempt, from 1."""
    fence: 'int'
    """Of two attempts of a job, the later one has the higher number."""
    trigger_time: 'int'
    """The trigger time, in milliseconds since 1970."""
    lease_ms: 'int'
    """The length of the first lease, in milliseconds from this response."""
    timeout_ms: 'int'
    """How long the attempt may take, in milliseconds; 2147483647 for no limit."""
    schedule: NotRequired['str | None']
    """The schedule that created the job. Absent for other jobs."""
    nominal_time: NotRequired['int | None']
    """For the job of a schedule: the time that it stands for, in milliseconds since 1970."""
    traceparent: NotRequired['str | None']
    """The W3C trace of the request that created the job. Absent if it had none."""
    tracestate: NotRequired['str | None']
    """The W3C state of that trace. Absent if it had none."""
    tags: NotRequired['dict[str, Any] | None']
    """The tags of the job. Absent if it has none."""
    progress: NotRequired['Any']
    """The last progress of an earlier attempt. Absent if there is none."""
    lapses: NotRequired['int | None']
    """How many of the latest attempts in a row have lost their worker. Absent for none."""
    suspect: NotRequired['bool | None']
    """True if the job may kill its workers. Run only one such job at a time. Absent otherwise."""


class PulledJobs(TypedDict):
    """The jobs that the worker now holds."""
    jobs: 'list[PulledJob]'
    """Empty if no job was due in time."""
    awaits_receipts: NotRequired['bool | None']
    """If true, extend the leases at once, and begin only the jobs that are then `held`. Absent unless the pull has
    offered receipts and the cluster supports them."""
    awaits_reports: NotRequired['bool | None']
    """True if a lane or the route's `concurrency` holds other jobs back until these are settled, so report each of
    them at once. Otherwise absent."""
    protocol: NotRequired['int | None']
    """2 if the cluster accepts progress, details of errors, and the outcomes `postpone` and `decline`. Otherwise
    absent."""
    accepts_trace_ids: NotRequired['bool | None']
    """True if the reports of these jobs may have a `trace_id`. Otherwise absent."""
    warning: NotRequired['str | None']
    """A likely mistake in the request. Usually absent."""


class ReasonCount(TypedDict):
    """A reason, with the number of its jobs."""
    reason: 'str'
    """Send it as the filter `reason` to select these jobs."""
    total: 'int'
    """The number of dead and unknown jobs together."""
    states: 'StateCounts'
    """The number in each state."""


class ReasonCounts(TypedDict):
    """The numbers of dead and unknown jobs for each reason."""
    reasons: 'list[ReasonCount]'
    """The most frequent reason comes first."""
    other: 'int'
    """The number of counted jobs that the list leaves out."""
    exact: 'bool'
    """False if the time for counting ran out, or there were more than 1,000 reasons. The numbers of the reasons are
    then lower bounds."""


class Recovery(TypedDict):
    """A request for a report, or its confirmation."""
    confirmation: NotRequired['str | None']
    """The `confirmation` of a report. It is refused if the report has changed since. 1 to 256 code points, no
    control characters, not one or two dots alone."""


class RecoveryReport(TypedDict):
    """The report of a recovery."""
    status: 'str'
    """`not_needed` if all vnodes and the system group can elect a leader, `unconfirmed` if this is only a report,
    or `recovered`."""
    confirmation: NotRequired['str | None']
    """Send this to carry out the report. Present only with the status `unconfirmed`."""
    absent_nodes: 'list[str]'
    """The nodes that do not run, also removed ones. Their replicas count as lost."""
    groups: 'list[LostGroup]'
    """The vnodes without a majority, ordered by number, after the system group if it has none."""
    risks: 'list[str]'
    """What may be lost or repeated, in sentences."""


class RefusedDeclaration(TypedDict):
    """A declaration that was refused."""
    code: 'str'
    """The code of the error."""
    error: 'str'
    """Names the declaration and the reason."""


class RemovedNode(TypedDict):
    """A node."""
    node_id: 'str'
    """The name of the node. 1 to 256 code points, no control characters, not one or two dots alone."""


class Replica(TypedDict):
    """A replica."""
    node: 'str'
    """The node of the replica."""
    voter: 'bool'
    """True if the replica votes. If not, it is still catching up."""
    lag_entries: 'int'
    """The number of log entries that it has not confirmed."""


class RestorePage(TypedDict):
    """A page to restore."""
    data: NotRequired['str | None']
    """The `data` of the page. If it is absent, nothing is restored, but new versions will be higher than those in
    the backup."""
    offset: 'int'
    """The highest offset of all pages of the backup. At most 2^36, so that a wrong number leaves room for further
    restores."""
    offset_verified: NotRequired['bool | None']
    """True if `offset` comes from a backup whose checksum was verified. It may then be up to 2^37 - 2^32."""
    expire_before: NotRequired['str | None']
    """Jobs that were due before this time expire: milliseconds since 1970, or RFC 3339. If it is absent, all
    overdue jobs that are not in doubt are sent when their routes are resumed."""
    restore_cancelled: NotRequired['bool | None']
    """True to restore jobs that were cancelled in this cluster after the backup."""
    check_limits: NotRequired['bool | None']
    """True to refuse routes, jobs and schedules for which the limits of their database leave no room."""
    new_cluster: NotRequired['bool | None']
    """True if the cluster was empty when the restore began. Otherwise it may have ended the records that it lacks,
    so jobs come back in doubt, and schedules paused."""
    stayed_stopped: NotRequired['bool | None']
    """True if the old nodes have neither run nor changed anything since the backup began. Jobs and schedules then
    come back as they were, and the times since the backup count as missed."""
    replace_routes: NotRequired['bool | None']
    """True to replace existing routes with those of the backup, and to pause them."""
    db: NotRequired['str | None']
    """Restore only this database."""
    stayed_paused: NotRequired['list[PausedRoute] | None']
    """Routes that have sent nothing since the backup began. Their overdue jobs do not count as attempted."""


class RestoreResult(TypedDict):
    """The result."""
    restored: 'int'
    """The number of records that were written."""
    skipped: 'int'
    """The number of records that existed already or were too old."""
    in_doubt: NotRequired['int | None']
    """The number of jobs in doubt among the written ones. Absent if there are none."""
    paused_routes: NotRequired['list[RouteName] | None']
    """The routes of the page that were paused in the backup. Absent if there are none."""
    paused: NotRequired['list[PausedRecord] | None']
    """The routes and schedules that were written paused, although they were active in the backup. Absent if there
    are none."""
    paused_again: NotRequired['list[PausedRecord] | None']
    """The existing routes and schedules that have got the pause of the backup, because they were created again
    without it. Absent if there are none."""
    different: NotRequired['list[PausedRecord] | None']
    """The other existing routes and schedules that differ from the backup. Absent if there are none."""
    restored_lanes: NotRequired['list[PausedRecord] | None']
    """In a cluster that is in use: the lanes that have got the limits of the backup. Absent if there are none."""
    different_lanes: NotRequired['list[PausedRecord] | None']
    """The existing lanes whose limits differ from the backup, and stay. Absent if there are none."""
    changed_offset: NotRequired['int | None']
    """For a request without `data`: the offset of the last change of the routes, databases and keys. Absent if
    there was none, or if it has created a key."""


class Route(TypedDict):
    """A route."""
    id: 'str'
    """The id of the route."""
    db: 'str'
    """The database of the route."""
    type: 'Literal["REST", "pull"]'
    """`REST`: the nodes send webhooks. `pull`: workers ask for the jobs."""
    webhook_url: 'str'
    """The address of the recipient. Empty for a pull route."""
    mode: 'Literal["at_least_once", "at_most_once"]'
    """How often a job without its own `mode` may be sent."""
    timeout_ms: 'int'
    """How long an attempt may take, in milliseconds; -1 for no limit."""
    lease_ms: NotRequired['int | None']
    """The first lease of a job, in milliseconds. Only a pull route has it."""
    attempts_max: 'int'
    """A job is dead after this number of failures that the recipient caused."""
    retry_for_ms: 'int'
    """How long a job is retried after its first attempt, in milliseconds."""
    backoff_initial_ms: 'int'
    """The longest pause after the first failure, in milliseconds. Each pause is random."""
    backoff_max_ms: 'int'
    """The longest pause between two attempts, in milliseconds."""
    gives_up: NotRequired['GivingUp | None']
    """When a job that always fails becomes dead. It is computed from the other fields."""
    concurrency: NotRequired['int | None']
    """The highest number of open requests or running jobs. Absent if there is no limit."""
    rate_per_s: NotRequired['int | None']
    """The highest number of requests per second. Absent if there is no limit."""
    paused: 'bool'
    """True if nothing is sent for now."""
    paused_by_restore: NotRequired['bool | None']
    """True if a restore, a fill or a repair has paused the route, and nobody has paused or resumed it since.
    Otherwise absent."""
    hours: NotRequired['Hours | None']
    """The opening hours. Absent if the route has none."""
    open_now: NotRequired['bool | None']
    """Whether the route is within its hours now, even if it is paused. Absent without hours."""
    opens_at: NotRequired['int | None']
    """The next opening, in milliseconds since 1970. Absent if the route stays open for a year."""
    closes_at: NotRequired['int | None']
    """The next closing, in milliseconds since 1970. Absent if the route stays open for a year."""
    deleting: NotRequired['bool | None']
    """True while the route is being deleted."""
    prefer_new: 'bool'
    """True if jobs that have just become due are sent before the backlog."""
    on_dead: NotRequired['str | None']
    """The route that is notified of dead and unknown jobs. Absent if there is none."""
    keep_responses: NotRequired['bool | None']
    """True if failed attempts store the start of the response. Absent otherwise."""
    keep_delivered: NotRequired['bool | None']
    """True if the route keeps the meta and attempts of delivered jobs. Absent otherwise."""
    method: 'str'
    """The HTTP method."""
    headers: NotRequired['list[HeaderName] | None']
    """The headers that are added to each request, without their values."""
    authorities: NotRequired['list[Certificate] | None']
    """The authorities that may issue the recipient's certificate. Absent if the route has none."""
    client_certificate: NotRequired['Certificate | None']
    """The certificate to show to the recipient. Absent if there is none."""
    secret_count: 'int'
    """The number of signing secrets."""
    version: 'int'
    """The version of the route. Each change increases it."""


class RouteActivity(TypedDict):
    """The attempts of one route in the last hour."""
    id: 'str'
    """The id of the route."""
    waiting: NotRequired['int | None']
    """The jobs that are scheduled or retrying. Absent if jobs cannot be counted at the moment."""
    open: NotRequired['int | None']
    """The jobs that are being sent. Absent if jobs cannot be counted."""
    dead: NotRequired['int | None']
    """All dead jobs, including older ones. Absent if jobs cannot be counted."""
    succeeded: 'int'
    """The attempts that the recipient accepted."""
    failed: 'int'
    """All other attempts, including those without a connection."""
    held: 'bool'
    """True if the recipient accepts nothing at the moment, so that the jobs of the route wait."""
    workers: NotRequired['list[str] | None']
    """The names of up to 100 workers that have called in the last 30 s. Only a pull route has it."""
    busy_workers: NotRequired['list[str] | None']
    """Those of them that have had no room for a job of this route for 5 s. Absent if there are none."""
    last_error: NotRequired['FailedAttempt | None']
    """The newest failed attempt. Absent if none has failed."""
    lateness: NotRequired['Lateness | None']
    """The lateness of the route. Absent if no request was sent."""
    duration: NotRequired['Duration | None']
    """How long the attempts of the route have lasted. Absent if none has ended."""


class RouteChange(TypedDict):
    """The result of a change."""
    status: 'str'
    """Always `ok`."""
    id: 'str'
    """The id of the route."""
    version: 'int'
    """The current version of the route."""
    warning: NotRequired['str | None']
    """The change was made, but is probably a mistake for this reason."""


class RouteEvent(TypedDict):
    """An event of a route."""
    at: 'int'
    """When a node noticed it, in milliseconds since 1970."""
    kind: 'Literal["created", "changed", "paused", "resumed", "held", "released"]'
    """The kind of event."""


class RouteForecast(TypedDict):
    """The forecast for one route."""
    id: 'str'
    """The id of the route."""
    overdue: 'int'
    """The number of waiting jobs that were due before `from`."""
    stored: 'list[int]'
    """For each step, the number of waiting jobs that exist."""
    coming: 'list[int]'
    """For each step, the number of jobs that active schedules have not created yet."""
    paused: 'bool'
    """True if the route is paused, so that no job is sent."""
    rate_per_s: NotRequired['int | None']
    """The highest number of requests per second. Absent if there is no limit."""
    estimate: 'DelayEstimate'
    """The effect of the route's rate and hours."""


class RouteHeader(TypedDict):
    """A header."""
    name: 'str'
    """The name."""
    value: NotRequired['str | None']
    """The value."""


class RouteName(TypedDict):
    """A route."""
    db: 'str'
    """The database."""
    id: 'str'
    """The id."""


class RoutePage(TypedDict):
    """A page of the routes of a database."""
    routes: 'list[Route]'
    """Ordered by id."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class RoutePatch(TypedDict):
    """The fields of a route to change. `null` resets a field to its default."""
    id: NotRequired['str | None']
    """The id of the route. PUT takes it from the path. 1 to 256 code points, no control characters, not one or two
    dots alone."""
    type: NotRequired['Literal["REST", "pull"] | None']
    """`REST`: the nodes send webhooks. `pull`: workers ask for the jobs. It cannot be changed. Default: `REST`."""
    webhook_url: NotRequired['str']
    """The address of the recipient: `http` or `https`, at most 2048 bytes, without user, password and fragment.
    Required, except for a pull route."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often a job without its own `mode` may be sent. Default: `at_least_once`."""
    timeout_ms: NotRequired['int | None']
    """How long an attempt may take, in milliseconds: at most 60000, by default 10000. For a pull route: at most a
    day, by default an hour, or -1 for no limit."""
    lease_ms: NotRequired['int | None']
    """For a pull route: the first lease of a job, in milliseconds. Default: 5000."""
    attempts_max: NotRequired['int | None']
    """A job is dead after this number of failures that the recipient caused. Default: 1000."""
    retry_for_ms: NotRequired['int | None']
    """How long a job is retried after its first attempt, in milliseconds. Default: 3 days."""
    backoff_initial_ms: NotRequired['int | None']
    """The longest pause after the first failure, in milliseconds. Each pause is random, and this limit doubles
    after each further failure. Default: 1000."""
    backoff_max_ms: NotRequired['int | None']
    """The longest pause between two attempts, in milliseconds. Default: 600000."""
    concurrency: NotRequired['int | None']
    """The highest number of open requests or running jobs in the cluster. Default: no limit."""
    rate_per_s: NotRequired['int | None']
    """The highest number of requests per second in the cluster. Default: no limit."""
    paused: NotRequired['bool | None']
    """True to send nothing for now. Default: false."""
    hours: NotRequired['HoursSpec | None']
    """The opening hours. No attempt begins outside them. Default: always open."""
    prefer_new: NotRequired['bool | None']
    """True to send jobs that have just become due before the backlog. Default: false."""
    on_dead: NotRequired['str | None']
    """The id of another route of the database. It gets a notification job for each job that becomes dead or
    unknown. Default: none. 1 to 256 code points, no control characters, not one or two dots alone."""
    keep_responses: NotRequired['bool | None']
    """True to store the first 1 KiB of each failed response with its attempt. Each key that may read the database
    can then see it. The reason that a worker gives is always stored. Default: false."""
    keep_delivered: NotRequired['bool | None']
    """True to keep the meta and attempts of delivered jobs until their retention ends, so that they can be
    replayed. Default: false."""
    method: NotRequired['Literal["POST", "PUT", "PATCH"] | None']
    """The HTTP method. Default: `POST`."""
    headers: NotRequired['list[RouteHeader] | None']
    """Headers to add to each request. Their values are never shown again. An entry without `value` keeps the
    current value."""
    authorities: NotRequired['str | None']
    """Certificates of the authorities that may issue the recipient's certificate. Default: the authorities that the
    nodes trust. In PEM format; an empty text removes it."""
    client_certificate: NotRequired['str | None']
    """A certificate to show to the recipient, and its private key. It is never shown again. In PEM format; an empty
    text removes it."""
    secrets: NotRequired['list[str | None] | None']
    """The secrets that sign the requests: one, or two during a change. Each is `whsec_` and base64 of 24 to 64
    bytes. They are never shown again. `null` keeps the next current secret."""


class RouteSpec(TypedDict):
    """A route to create. Unknown fields are refused. PUT also accepts the fields that only GET returns, and ignores
    them."""
    id: NotRequired['str | None']
    """The id of the route. PUT takes it from the path. 1 to 256 code points, no control characters, not one or two
    dots alone."""
    type: NotRequired['Literal["REST", "pull"] | None']
    """`REST`: the nodes send webhooks. `pull`: workers ask for the jobs. It cannot be changed. Default: `REST`."""
    webhook_url: NotRequired['str | None']
    """The address of the recipient: `http` or `https`, at most 2048 bytes, without user, password and fragment.
    Required, except for a pull route."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often a job without its own `mode` may be sent. Default: `at_least_once`."""
    timeout_ms: NotRequired['int | None']
    """How long an attempt may take, in milliseconds: at most 60000, by default 10000. For a pull route: at most a
    day, by default an hour, or -1 for no limit."""
    lease_ms: NotRequired['int | None']
    """For a pull route: the first lease of a job, in milliseconds. Default: 5000."""
    attempts_max: NotRequired['int | None']
    """A job is dead after this number of failures that the recipient caused. Default: 1000."""
    retry_for_ms: NotRequired['int | None']
    """How long a job is retried after its first attempt, in milliseconds. Default: 3 days."""
    backoff_initial_ms: NotRequired['int | None']
    """The longest pause after the first failure, in milliseconds. Each pause is random, and this limit doubles
    after each further failure. Default: 1000."""
    backoff_max_ms: NotRequired['int | None']
    """The longest pause between two attempts, in milliseconds. Default: 600000."""
    concurrency: NotRequired['int | None']
    """The highest number of open requests or running jobs in the cluster. Default: no limit."""
    rate_per_s: NotRequired['int | None']
    """The highest number of requests per second in the cluster. Default: no limit."""
    paused: NotRequired['bool | None']
    """True to send nothing for now. Default: false."""
    hours: NotRequired['HoursSpec | None']
    """The opening hours. No attempt begins outside them. Default: always open."""
    prefer_new: NotRequired['bool | None']
    """True to send jobs that have just become due before the backlog. Default: false."""
    on_dead: NotRequired['str | None']
    """The id of another route of the database. It gets a notification job for each job that becomes dead or
    unknown. Default: none. 1 to 256 code points, no control characters, not one or two dots alone."""
    keep_responses: NotRequired['bool | None']
    """True to store the first 1 KiB of each failed response with its attempt. Each key that may read the database
    can then see it. The reason that a worker gives is always stored. Default: false."""
    keep_delivered: NotRequired['bool | None']
    """True to keep the meta and attempts of delivered jobs until their retention ends, so that they can be
    replayed. Default: false."""
    method: NotRequired['Literal["POST", "PUT", "PATCH"] | None']
    """The HTTP method. Default: `POST`."""
    headers: NotRequired['list[RouteHeader] | None']
    """Headers to add to each request. Their values are never shown again. An entry without `value` keeps the
    current value."""
    authorities: NotRequired['str | None']
    """Certificates of the authorities that may issue the recipient's certificate. Default: the authorities that the
    nodes trust. In PEM format; an empty text removes it."""
    client_certificate: NotRequired['str | None']
    """A certificate to show to the recipient, and its private key. It is never shown again. In PEM format; an empty
    text removes it."""
    secrets: NotRequired['list[str | None] | None']
    """The secrets that sign the requests: one, or two during a change. Each is `whsec_` and base64 of 24 to 64
    bytes. They are never shown again. `null` keeps the next current secret."""


class RouteTest(TypedDict):
    """A test of a route."""
    meta: NotRequired['Any']
    """The body to send. Default: `{}`."""


class RouteTestResult(TypedDict):
    """The result of a test."""
    ms: 'int'
    """The time from sending to the outcome, in milliseconds."""
    status: NotRequired['int | None']
    """The recipient's HTTP status. Absent if there was no response."""
    error: NotRequired['str | None']
    """Why the test failed. Absent if the recipient accepted the request."""
    message: NotRequired['str | None']
    """The first 1 KiB of a failed response, if the route has `keep_responses`."""


class Schedule(TypedDict):
    """A schedule."""
    id: 'str'
    """The id of the schedule."""
    db: 'str'
    """The database of the schedule."""
    collection: 'str'
    """The collection of the schedule and its jobs."""
    state: 'Literal["active", "paused", "finished"]'
    """`finished` means that no time is left."""
    waiting_for: NotRequired['Literal["clock", "route", "job", "route_deleted"] | None']
    """Why an active schedule runs no jobs now: the `clock` was set back, its `route` is paused, an earlier `job` is
    unfinished, or `route_deleted`. Otherwise absent."""
    version: 'int'
    """The version. It rises with each change of the definition, each pause and each resume."""
    description: NotRequired['str | None']
    """The timing in plain English. The wording may change."""
    warning: NotRequired['str | None']
    """Why the schedule may not do what is intended, and what to do. Usually absent."""
    cron: NotRequired['str | None']
    """The cron expression, if it has one."""
    dialect: NotRequired['Literal["crontab", "quartz", "spring", "hangfire", "aws"] | None']
    """The system by whose rules `cron` is read. Absent for the default rules."""
    every_ms: NotRequired['int | None']
    """The interval in milliseconds, if it has one."""
    anchor_at: NotRequired['int | None']
    """One time of the interval, in milliseconds since 1970."""
    interval: NotRequired['int | None']
    """The number of units of its calendar interval, if it has one."""
    unit: NotRequired['Literal["days", "weeks", "months", "years"] | None']
    """The unit of `interval`."""
    anchor_local: NotRequired['str | None']
    """The first local time of `interval`."""
    dates: NotRequired['list[str] | None']
    """The local times, if it has a list."""
    time_zone: 'str'
    """The IANA time zone."""
    start_at: NotRequired['int | None']
    """No occurrence is before this time, in milliseconds since 1970."""
    end_at: NotRequired['int | None']
    """No occurrence is after this time, in milliseconds since 1970."""
    count: NotRequired['int | None']
    """The schedule ends when `created_count` reaches this number."""
    exclude_dates: NotRequired['list[str] | None']
    """Local dates without occurrences."""
    route: 'str'
    """The route that its jobs are sent to."""
    meta: NotRequired['Any']
    """The data of each job."""
    tags: NotRequired['dict[str, Any] | None']
    """The tags of each job. Absent if it has none."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often each job may be sent. Absent if the route defines it."""
    expire_after_ms: NotRequired['int | None']
    """A job that is later than this number of milliseconds expires."""
    missed: 'Literal["latest", "all", "none"]'
    """Which of the times that passed during a pause or an outage get a job."""
    missed_window_ms: 'int'
    """How far `missed: all` reaches back, in milliseconds."""
    pause_with_route: NotRequired['bool | None']
    """True if it creates no jobs while its route is paused. Otherwise absent."""
    overlap: 'Literal["allow", "skip", "wait"]'
    """What happens to a time while an earlier job is unfinished."""
    replace_retries: NotRequired['bool | None']
    """True if the job of a new time cancels earlier jobs that wait for a retry. Otherwise absent."""
    lane: NotRequired['Lane | None']
    """The lane of its jobs. Absent if they have none."""
    jitter_ms: 'int'
    """The limit of `delay_ms`."""
    delay_ms: 'int'
    """The delay of each job after its nominal time, in milliseconds."""
    keep_last: 'int'
    """How many finished jobs are kept."""
    alert: NotRequired['ScheduleAlert | None']
    """Absent if it sends no alerts."""
    last_success_at: NotRequired['int | None']
    """When the job of its newest successful time was delivered, in milliseconds since 1970. Without `alert`, it is
    known only while that job is kept."""
    overdue: NotRequired['bool | None']
    """True from a missed deadline of its `alert` until the next success or a pause. Otherwise absent."""
    overdue_since: NotRequired['int | None']
    """The missed deadline, in milliseconds since 1970. Absent unless it is overdue."""
    created_at: 'int'
    """When the schedule was created, in milliseconds since 1970."""
    next: 'list[ScheduleTime]'
    """The next times without a job: ten, or one in a list. Empty during a pause, or without a route."""
    created_count: 'int'
    """The number of jobs that it has created, without runs and backfills."""
    skipped_count: 'int'
    """The number of times that got no job."""
    skipped: 'list[ScheduleSkip]'
    """The ten newest runs of skipped times, oldest first."""
    open_jobs: 'list[str]'
    """The ids of up to eight of its newest unfinished jobs."""
    finished_jobs: 'list[ScheduleJob]'
    """Its newest finished jobs, in the order in which they finished."""
    filled: 'list[ScheduleRange]'
    """The 32 newest ranges in which every time has had its job. A backfill leaves them out."""


class ScheduleAlert(TypedDict):
    """When and where a schedule reports that it has not succeeded in time."""
    after_ms: 'int'
    """How long after a job is due a success is still in time, in milliseconds."""
    route: 'str'
    """The route that gets the alert."""
    on_recovery: NotRequired['bool | None']
    """True if the end of an alert is reported too. Otherwise absent."""


class ScheduleChange(TypedDict):
    """A schedule. A key without the scope `read` gets only `id`, `db`, `collection`, `state`, `version`."""
    id: 'str'
    """The id of the schedule."""
    db: 'str'
    """The database of the schedule."""
    collection: 'str'
    """The collection of the schedule and its jobs."""
    state: 'Literal["active", "paused", "finished"]'
    """`finished` means that no time is left."""
    waiting_for: NotRequired['Literal["clock", "route", "job", "route_deleted"] | None']
    """Why an active schedule runs no jobs now: the `clock` was set back, its `route` is paused, an earlier `job` is
    unfinished, or `route_deleted`. Otherwise absent."""
    version: 'int'
    """The version. It rises with each change of the definition, each pause and each resume."""
    description: NotRequired['str | None']
    """The timing in plain English. The wording may change."""
    warning: NotRequired['str | None']
    """Why the schedule may not do what is intended, and what to do. Usually absent."""
    cron: NotRequired['str | None']
    """The cron expression, if it has one."""
    dialect: NotRequired['Literal["crontab", "quartz", "spring", "hangfire", "aws"] | None']
    """The system by whose rules `cron` is read. Absent for the default rules."""
    every_ms: NotRequired['int | None']
    """The interval in milliseconds, if it has one."""
    anchor_at: NotRequired['int | None']
    """One time of the interval, in milliseconds since 1970."""
    interval: NotRequired['int | None']
    """The number of units of its calendar interval, if it has one."""
    unit: NotRequired['Literal["days", "weeks", "months", "years"] | None']
    """The unit of `interval`."""
    anchor_local: NotRequired['str | None']
    """The first local time of `interval`."""
    dates: NotRequired['list[str] | None']
    """The local times, if it has a list."""
    time_zone: NotRequired['str']
    """The IANA time zone."""
    start_at: NotRequired['int | None']
    """No occurrence is before this time, in milliseconds since 1970."""
    end_at: NotRequired['int | None']
    """No occurrence is after this time, in milliseconds since 1970."""
    count: NotRequired['int | None']
    """The schedule ends when `created_count` reaches this number."""
    exclude_dates: NotRequired['list[str] | None']
    """Local dates without occurrences."""
    route: NotRequired['str']
    """The route that its jobs are sent to."""
    meta: NotRequired['Any']
    """The data of each job."""
    tags: NotRequired['dict[str, Any] | None']
    """The tags of each job. Absent if it has none."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often each job may be sent. Absent if the route defines it."""
    expire_after_ms: NotRequired['int | None']
    """A job that is later than this number of milliseconds expires."""
    missed: NotRequired['Literal["latest", "all", "none"]']
    """Which of the times that passed during a pause or an outage get a job."""
    missed_window_ms: NotRequired['int']
    """How far `missed: all` reaches back, in milliseconds."""
    pause_with_route: NotRequired['bool | None']
    """True if it creates no jobs while its route is paused. Otherwise absent."""
    overlap: NotRequired['Literal["allow", "skip", "wait"]']
    """What happens to a time while an earlier job is unfinished."""
    replace_retries: NotRequired['bool | None']
    """True if the job of a new time cancels earlier jobs that wait for a retry. Otherwise absent."""
    lane: NotRequired['Lane | None']
    """The lane of its jobs. Absent if they have none."""
    jitter_ms: NotRequired['int']
    """The limit of `delay_ms`."""
    delay_ms: NotRequired['int']
    """The delay of each job after its nominal time, in milliseconds."""
    keep_last: NotRequired['int']
    """How many finished jobs are kept."""
    alert: NotRequired['ScheduleAlert | None']
    """Absent if it sends no alerts."""
    last_success_at: NotRequired['int | None']
    """When the job of its newest successful time was delivered, in milliseconds since 1970. Without `alert`, it is
    known only while that job is kept."""
    overdue: NotRequired['bool | None']
    """True from a missed deadline of its `alert` until the next success or a pause. Otherwise absent."""
    overdue_since: NotRequired['int | None']
    """The missed deadline, in milliseconds since 1970. Absent unless it is overdue."""
    created_at: NotRequired['int']
    """When the schedule was created, in milliseconds since 1970."""
    next: NotRequired['list[ScheduleTime]']
    """The next times without a job: ten, or one in a list. Empty during a pause, or without a route."""
    created_count: NotRequired['int']
    """The number of jobs that it has created, without runs and backfills."""
    skipped_count: NotRequired['int']
    """The number of times that got no job."""
    skipped: NotRequired['list[ScheduleSkip]']
    """The ten newest runs of skipped times, oldest first."""
    open_jobs: NotRequired['list[str]']
    """The ids of up to eight of its newest unfinished jobs."""
    finished_jobs: NotRequired['list[ScheduleJob]']
    """Its newest finished jobs, in the order in which they finished."""
    filled: NotRequired['list[ScheduleRange]']
    """The 32 newest ranges in which every time has had its job. A backfill leaves them out."""


class ScheduleDeletion(TypedDict):
    """The result of a delete."""
    status: 'str'
    """Always `ok`."""
    id: 'str'
    """The id of the schedule."""


class ScheduleJob(TypedDict):
    """A finished job of a schedule."""
    id: 'str'
    """The id of the job."""
    state: 'JobState'
    """How it ended."""


class SchedulePage(TypedDict):
    """A page of schedules."""
    schedules: 'list[Schedule]'
    """The schedules."""
    cursor: 'str | None'
    """Send it as `cursor` to get the next page. `null` on the last page."""


class SchedulePatch(TypedDict):
    """The fields of a schedule to change. `null` resets a field to its default."""
    cron: NotRequired['str | None']
    """Five fields (minute, hour, day of the month, month, day of the week), six fields with the second first, or a
    macro such as `@daily`."""
    dialect: NotRequired['Literal["crontab", "quartz", "spring", "hangfire", "aws"] | None']
    """Reads `cron` as that system does: its fields, its numbers of weekdays, and the way it combines the two day
    fields."""
    every_ms: NotRequired['int | None']
    """A fixed interval, in milliseconds. Changes of the clock do not affect it."""
    anchor_at: NotRequired['int | None | str']
    """One time of the interval: milliseconds since 1970, or an RFC 3339 time. Default: `start_at`, or else the
    second in which the schedule is created."""
    interval: NotRequired['int | None']
    """A calendar interval, which keeps the local time: this many of `unit`, from `anchor_local` on."""
    unit: NotRequired['Literal["days", "weeks", "months", "years"] | None']
    """The unit of `interval`. A month without the anchor's day uses its last day."""
    anchor_local: NotRequired['str | None']
    """The first time of `interval`: a local time such as `2027-03-01T09:00`."""
    dates: NotRequired['list[str] | None']
    """Local times without an offset, such as `2027-01-05T09:00`."""
    time_zone: NotRequired['str | None']
    """The IANA or Windows time zone of all local times and dates. Default: `UTC`."""
    start_at: NotRequired['int | None | str']
    """No occurrence is before this time: milliseconds since 1970, or an RFC 3339 time."""
    end_at: NotRequired['int | None | str']
    """No occurrence is after this time: milliseconds since 1970, or an RFC 3339 time."""
    count: NotRequired['int | None']
    """The schedule ends after this many jobs. Skipped times, runs and backfills do not count."""
    exclude_dates: NotRequired['list[str] | None']
    """Local dates without occurrences, such as `2027-12-24`."""
    id: NotRequired['str | None']
    """The id of the schedule: 1 to 200 code points, without braces. Required unless the path has it."""
    tags: NotRequired['dict[str, Any] | None']
    """Up to 8 tags that each job gets, such as `{'customer':'7'}`."""
    lane: NotRequired['LaneSpec | None']
    """Puts its jobs into the lane whose key is the schedule's id. Each job sets both limits of that lane, unless
    they are fixed. So it must name each limit that the lane has from other jobs. Default: no lane."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often each job may be sent. Default: the `mode` of the route."""
    expire_after_ms: NotRequired['int | None']
    """A job that is later than this is not sent, but `expired`. Milliseconds. Default: jobs never expire."""
    missed: NotRequired['Literal["latest", "all", "none"] | None']
    """Which of the times that passed during a pause, or an outage of more than a minute, get a job. Default:
    `latest`."""
    missed_window_ms: NotRequired['int | None']
    """How far `missed: all` reaches back, in milliseconds. Default: a day."""
    pause_with_route: NotRequired['bool | None']
    """True to create no jobs while the route is paused, as after a restore. `missed` then decides about those
    times. Default: false."""
    overlap: NotRequired['Literal["allow", "skip", "wait"] | None']
    """What happens to a time while an earlier job is unfinished. Default: `allow`."""
    replace_retries: NotRequired['bool | None']
    """True if the job of a new time cancels the earlier jobs that wait for a retry. They then do not count for
    `overlap`. Default: false."""
    jitter_ms: NotRequired['int | None']
    """Delays all jobs by one fixed amount of up to this many milliseconds. The amount differs between schedules, so
    that their jobs do not arrive together. Default: 0."""
    keep_last: NotRequired['int | None']
    """How many finished jobs are kept. It removes no dead or unknown job. Default: 10."""
    alert: NotRequired['AlertSpec | None']
    """Sends a job to a route if the schedule has not succeeded in time. Default: no alerts."""
    route: NotRequired['str']
    """The route that its jobs are sent to. 1 to 256 code points, no control characters, not one or two dots
    alone."""
    meta: NotRequired['Any']
    """The data of each job. It replaces the old data as a whole."""


class SchedulePreview(TypedDict):
    """The timing of a schedule. Set one of `cron`, `every_ms`, `interval` and `dates`."""
    cron: NotRequired['str | None']
    """Five fields (minute, hour, day of the month, month, day of the week), six fields with the second first, or a
    macro such as `@daily`."""
    dialect: NotRequired['Literal["crontab", "quartz", "spring", "hangfire", "aws"] | None']
    """Reads `cron` as that system does: its fields, its numbers of weekdays, and the way it combines the two day
    fields."""
    every_ms: NotRequired['int | None']
    """A fixed interval, in milliseconds. Changes of the clock do not affect it."""
    anchor_at: NotRequired['int | None | str']
    """One time of the interval: milliseconds since 1970, or an RFC 3339 time. Default: `start_at`, or else the
    second in which the schedule is created."""
    interval: NotRequired['int | None']
    """A calendar interval, which keeps the local time: this many of `unit`, from `anchor_local` on."""
    unit: NotRequired['Literal["days", "weeks", "months", "years"] | None']
    """The unit of `interval`. A month without the anchor's day uses its last day."""
    anchor_local: NotRequired['str | None']
    """The first time of `interval`: a local time such as `2027-03-01T09:00`."""
    dates: NotRequired['list[str] | None']
    """Local times without an offset, such as `2027-01-05T09:00`."""
    time_zone: NotRequired['str | None']
    """The IANA or Windows time zone of all local times and dates. Default: `UTC`."""
    start_at: NotRequired['int | None | str']
    """No occurrence is before this time: milliseconds since 1970, or an RFC 3339 time."""
    end_at: NotRequired['int | None | str']
    """No occurrence is after this time: milliseconds since 1970, or an RFC 3339 time."""
    count: NotRequired['int | None']
    """The schedule ends after this many jobs. Skipped times, runs and backfills do not count."""
    exclude_dates: NotRequired['list[str] | None']
    """Local dates without occurrences, such as `2027-12-24`."""
    after: NotRequired['int | None | str']
    """The times are after this one: milliseconds since 1970, or an RFC 3339 time. Default: now."""
    limit: NotRequired['int | None']
    """The number of times. Default: 10."""


class ScheduleRange(TypedDict):
    """A range of nominal times. It includes both ends."""
    first_at: 'int'
    """The start, in milliseconds since 1970."""
    last_at: 'int'
    """The end, in milliseconds since 1970."""


class ScheduleSkip(TypedDict):
    """Consecutive times that got no job, for the same reason."""
    reason: 'Literal["outage", "paused", "overlap", "restored", "route_deleted", "limit", "duplicate", "updated"]'
    """Why they got no job."""
    count: 'int'
    """The number of times."""
    first_at: 'int'
    """The first nominal time, in milliseconds since 1970."""
    last_at: 'int'
    """The last nominal time, in milliseconds since 1970."""


class ScheduleSpec(TypedDict):
    """A schedule to create. Set one of `cron`, `every_ms`, `interval` and `dates`. Unknown fields are refused. The
    fields that only GET returns are ignored."""
    cron: NotRequired['str | None']
    """Five fields (minute, hour, day of the month, month, day of the week), six fields with the second first, or a
    macro such as `@daily`."""
    dialect: NotRequired['Literal["crontab", "quartz", "spring", "hangfire", "aws"] | None']
    """Reads `cron` as that system does: its fields, its numbers of weekdays, and the way it combines the two day
    fields."""
    every_ms: NotRequired['int | None']
    """A fixed interval, in milliseconds. Changes of the clock do not affect it."""
    anchor_at: NotRequired['int | None | str']
    """One time of the interval: milliseconds since 1970, or an RFC 3339 time. Default: `start_at`, or else the
    second in which the schedule is created."""
    interval: NotRequired['int | None']
    """A calendar interval, which keeps the local time: this many of `unit`, from `anchor_local` on."""
    unit: NotRequired['Literal["days", "weeks", "months", "years"] | None']
    """The unit of `interval`. A month without the anchor's day uses its last day."""
    anchor_local: NotRequired['str | None']
    """The first time of `interval`: a local time such as `2027-03-01T09:00`."""
    dates: NotRequired['list[str] | None']
    """Local times without an offset, such as `2027-01-05T09:00`."""
    time_zone: NotRequired['str | None']
    """The IANA or Windows time zone of all local times and dates. Default: `UTC`."""
    start_at: NotRequired['int | None | str']
    """No occurrence is before this time: milliseconds since 1970, or an RFC 3339 time."""
    end_at: NotRequired['int | None | str']
    """No occurrence is after this time: milliseconds since 1970, or an RFC 3339 time."""
    count: NotRequired['int | None']
    """The schedule ends after this many jobs. Skipped times, runs and backfills do not count."""
    exclude_dates: NotRequired['list[str] | None']
    """Local dates without occurrences, such as `2027-12-24`."""
    id: NotRequired['str | None']
    """The id of the schedule: 1 to 200 code points, without braces. Required unless the path has it."""
    tags: NotRequired['dict[str, Any] | None']
    """Up to 8 tags that each job gets, such as `{'customer':'7'}`."""
    lane: NotRequired['LaneSpec | None']
    """Puts its jobs into the lane whose key is the schedule's id. Each job sets both limits of that lane, unless
    they are fixed. So it must name each limit that the lane has from other jobs. Default: no lane."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often each job may be sent. Default: the `mode` of the route."""
    expire_after_ms: NotRequired['int | None']
    """A job that is later than this is not sent, but `expired`. Milliseconds. Default: jobs never expire."""
    missed: NotRequired['Literal["latest", "all", "none"] | None']
    """Which of the times that passed during a pause, or an outage of more than a minute, get a job. Default:
    `latest`."""
    missed_window_ms: NotRequired['int | None']
    """How far `missed: all` reaches back, in milliseconds. Default: a day."""
    pause_with_route: NotRequired['bool | None']
    """True to create no jobs while the route is paused, as after a restore. `missed` then decides about those
    times. Default: false."""
    overlap: NotRequired['Literal["allow", "skip", "wait"] | None']
    """What happens to a time while an earlier job is unfinished. Default: `allow`."""
    replace_retries: NotRequired['bool | None']
    """True if the job of a new time cancels the earlier jobs that wait for a retry. They then do not count for
    `overlap`. Default: false."""
    jitter_ms: NotRequired['int | None']
    """Delays all jobs by one fixed amount of up to this many milliseconds. The amount differs between schedules, so
    that their jobs do not arrive together. Default: 0."""
    keep_last: NotRequired['int | None']
    """How many finished jobs are kept. It removes no dead or unknown job. Default: 10."""
    alert: NotRequired['AlertSpec | None']
    """Sends a job to a route if the schedule has not succeeded in time. Default: no alerts."""
    route: 'str'
    """The route that its jobs are sent to. 1 to 256 code points, no control characters, not one or two dots
    alone."""
    meta: NotRequired['Any']
    """The data of each job, byte for byte: any JSON value of at most 256 KiB and 64 levels. Default: `{}`."""


class ScheduleTime(TypedDict):
    """One time of a schedule."""
    at: 'int'
    """The nominal time, in milliseconds since 1970."""
    utc: 'str'
    """The same time in UTC."""
    local: 'str'
    """The same time in the schedule's zone."""
    job_id: NotRequired['str | None']
    """The id that its job will have. Absent in a preview."""


class ScheduleTimes(TypedDict):
    """The next times of a timing."""
    times: 'list[ScheduleTime]'
    """Fewer than `limit` if the timing ends."""
    time_zone_data: 'str'
    """The version of the time-zone data that the node used."""
    description: NotRequired['str | None']
    """The timing in plain English. The wording may change."""
    warning: NotRequired['str | None']
    """Why the times may not be the intended ones, and what to do. Usually absent."""
    ambiguous: NotRequired['bool | None']
    """True if the dialects differ on the expression, so that a schedule cannot be given it without one. `warning`
    then has the exact forms. Otherwise absent."""


class Settle(TypedDict):
    """The jobs that have ended."""
    jobs: 'list[Settlement]'
    """One report for each job."""
    worker: NotRequired['str | None']
    """The name of the worker, for the attempts. Needs protocol 2. 1 to 256 code points, no control characters, not
    one or two dots alone."""


class Settlement(TypedDict):
    """How one job has ended."""
    lease: 'str'
    """The value of `lease` that a pull has returned."""
    outcome: 'Literal["done", "retry", "dead", "release", "postpone", "decline"]'
    """`done`: the job is delivered. `retry`: the attempt failed. `dead`: the job can never succeed. `release`: the
    job was not begun, and no attempt counts. With protocol 2, `postpone`: the job was begun, and continues later
    without a failure. `decline`: this worker cannot run the job, and it returns after a pause."""
    delay_ms: NotRequired['int | None']
    """The delay of a retry or a postponement, in milliseconds. Default: the route's backoff for a retry. A
    postponement lasts at least 1000."""
    error: NotRequired['str | None']
    """Why the attempt failed. The job keeps the first 1024 bytes."""
    error_type: NotRequired['str | None']
    """The class of the error. The job keeps the first 128 bytes. Needs protocol 2."""
    error_stack: NotRequired['str | None']
    """The first frames of the error. The job keeps the first 2048 bytes. Needs protocol 2."""
    progress: NotRequired['Any']
    """The last progress, for the next attempt: any JSON value of up to 1024 bytes. Needs protocol 2."""
    trace_id: NotRequired['str | None']
    """The trace of the worker's span, as 32 hexadecimal digits in lower case. Default: the trace of the job."""


class SignIn(TypedDict):
    """The issuers of tokens. All fields but `accepted` describe the first one."""
    enabled: 'bool'
    """Whether tokens are accepted. If not, the other fields are absent."""
    issuer: NotRequired['str | None']
    """The address of the OpenID Connect issuer."""
    audience: NotRequired['str | None']
    """The audience that a token must have."""
    client_id: NotRequired['str | None']
    """The public client with which people sign in. Absent if only services use tokens."""
    scope: NotRequired['str | None']
    """The OAuth scope to ask for."""
    parameters: NotRequired['dict[str, Any] | None']
    """Further parameters of the authorization request."""
    sign_out_parameters: NotRequired['dict[str, Any] | None']
    """Further parameters of the request that ends the session at the issuer."""
    login_port: NotRequired['int | None']
    """The port of 127.0.0.1 to which the issuer lets a browser return. Absent for any port."""
    accepted: NotRequired['list[AcceptedIssuer] | None']
    """All issuers and audiences whose tokens are accepted."""


class StateCounts(TypedDict):
    """The number of jobs in each state. Finished jobs count until their retention ends."""
    scheduled: 'int'
    """Jobs that wait for their first attempt."""
    claimed: 'int'
    """Jobs with an attempt under way."""
    retrying: 'int'
    """Jobs that wait for another attempt."""
    delivered: 'int'
    """Jobs that the recipient accepted."""
    dead: 'int'
    """Jobs that were given up."""
    unknown: 'int'
    """At-most-once jobs that may or may not have arrived."""
    cancelled: 'int'
    """Jobs that a client cancelled."""
    expired: 'int'
    """Jobs that expired before they could be sent."""


class StopCheck(TypedDict):
    """Whether a node may be stopped now."""
    may_stop: 'bool'
    """True if every vnode and the system group keep a majority without the node, and it could return."""
    reason: 'str'
    """The result, for people."""
    endangered_vnodes: 'list[int]'
    """The numbers of the vnodes that would have no majority, or have none already."""
    system_group_endangered: 'bool'
    """True if the system group would have no majority."""
    outage_unavoidable: 'bool'
    """True if waiting does not help, because the cluster keeps fewer than three replicas."""
    drained: 'bool'
    """True if the node is drained or stopping."""
    leaders: 'int'
    """The number of vnodes that the node leads, plus one if it leads the system group."""
    memberships: 'int'
    """The number of vnodes that have or may have a replica on the node, plus one for the system group. At 0, the
    disk of a removed node is no longer needed."""


class Successor(TypedDict):
    """A debounced version that replaces its job when the job is finished, or when this version is due."""
    version: 'int'
    """Its version. It is the job's ETag, and `If-Match` must name it."""
    trigger_time: 'int'
    """Its trigger time, in milliseconds since 1970."""


class Usage(TypedDict):
    """The present usage."""
    routes: 'int'
    """The number of routes. A route of more than 4 KiB counts as several."""
    jobs: NotRequired['int | None']
    """The number of unfinished jobs. Absent in lists."""
    job_bytes: NotRequired['int | None']
    """The bytes of stored jobs. Absent in lists."""
    dead: NotRequired['int | None']
    """The number of dead jobs. Only in the list with `undecided`."""
    unknown: NotRequired['int | None']
    """The number of unknown jobs, including those in doubt. Only in that list."""


class VNode(TypedDict):
    """A vnode."""
    number: 'int'
    """The number of the vnode, from 0."""
    leader: 'str | None'
    """The node that leads the vnode. `null` if there is no leader."""
    replicas: 'list[Replica]'
    """The replicas."""


class Watch(TypedDict):
    """The routes for whose jobs a worker waits."""
    routes: 'list[str]'
    """The ids of pull routes."""
    wait_ms: NotRequired['int | None']
    """How long to wait for the first job, in milliseconds. A watch waits at least 100. Default: 5000."""
    worker: NotRequired['str | None']
    """The name under which operators see the worker. 1 to 256 code points, no control characters, not one or two
    dots alone."""


class WatchedRoutes(TypedDict):
    """The result of a watch."""
    ready: 'list[str]'
    """The routes to pull now. Another worker may get their jobs first. A route that sends webhooks is listed too,
    so that its pull reports the mistake."""
    missing: 'list[str]'
    """The routes that did not exist when the watch began. If none exists, the watch does not wait."""


class WorkerList(TypedDict):
    """The workers of a database."""
    now: 'int'
    """When the list was made, in milliseconds since 1970."""
    complete: 'bool'
    """False if connected workers may be missing, or the numbers of running jobs may be wrong: a node did not
    respond, a vnode is changing its leader, or there are too many workers."""
    workers: 'list[ListedWorker]'
    """Those that are connected or run jobs come first, by name. The others follow, newest first."""


class WorkerRoute(TypedDict):
    """A route of a worker."""
    id: 'str'
    """The id of the route."""
    running: 'int'
    """The worker's running jobs on this route."""
    busy: NotRequired['bool | None']
    """True if it has had no room for a job of this route for 5 s. Otherwise absent."""


class WrittenSchedule(TypedDict):
    """A schedule. A key without the scope `read` gets only `id`, `db`, `collection`, `state`, `version`, `cron`,
    `every_ms`, `anchor_at`, `dates`, `time_zone`, `start_at`, `end_at`, `count`, `exclude_dates`, `route`, `meta`,
    `mode`, `expire_after_ms`, `missed`, `missed_window_ms`, `overlap`, `jitter_ms`, `keep_last`, `dialect`,
    `interval`, `unit`, `anchor_local`, `tags`, `pause_with_route`, `replace_retries`, `lane`, `alert`,
    `description`, `warning`, `next`, `skipped`, `open_jobs`, `finished_jobs`, `filled`."""
    id: 'str'
    """The id of the schedule."""
    db: 'str'
    """The database of the schedule."""
    collection: 'str'
    """The collection of the schedule and its jobs."""
    state: 'Literal["active", "paused", "finished"]'
    """`finished` means that no time is left."""
    waiting_for: NotRequired['Literal["clock", "route", "job", "route_deleted"] | None']
    """Why an active schedule runs no jobs now: the `clock` was set back, its `route` is paused, an earlier `job` is
    unfinished, or `route_deleted`. Otherwise absent."""
    version: 'int'
    """The version. It rises with each change of the definition, each pause and each resume."""
    description: NotRequired['str | None']
    """The timing in plain English. The wording may change."""
    warning: NotRequired['str | None']
    """Why the schedule may not do what is intended, and what to do. Usually absent."""
    cron: NotRequired['str | None']
    """The cron expression, if it has one."""
    dialect: NotRequired['Literal["crontab", "quartz", "spring", "hangfire", "aws"] | None']
    """The system by whose rules `cron` is read. Absent for the default rules."""
    every_ms: NotRequired['int | None']
    """The interval in milliseconds, if it has one."""
    anchor_at: NotRequired['int | None']
    """One time of the interval, in milliseconds since 1970."""
    interval: NotRequired['int | None']
    """The number of units of its calendar interval, if it has one."""
    unit: NotRequired['Literal["days", "weeks", "months", "years"] | None']
    """The unit of `interval`."""
    anchor_local: NotRequired['str | None']
    """The first local time of `interval`."""
    dates: NotRequired['list[str] | None']
    """The local times, if it has a list."""
    time_zone: 'str'
    """The IANA time zone."""
    start_at: NotRequired['int | None']
    """No occurrence is before this time, in milliseconds since 1970."""
    end_at: NotRequired['int | None']
    """No occurrence is after this time, in milliseconds since 1970."""
    count: NotRequired['int | None']
    """The schedule ends when `created_count` reaches this number."""
    exclude_dates: NotRequired['list[str] | None']
    """Local dates without occurrences."""
    route: 'str'
    """The route that its jobs are sent to."""
    meta: NotRequired['Any']
    """The data of each job."""
    tags: NotRequired['dict[str, Any] | None']
    """The tags of each job. Absent if it has none."""
    mode: NotRequired['Literal["at_least_once", "at_most_once"] | None']
    """How often each job may be sent. Absent if the route defines it."""
    expire_after_ms: NotRequired['int | None']
    """A job that is later than this number of milliseconds expires."""
    missed: 'Literal["latest", "all", "none"]'
    """Which of the times that passed during a pause or an outage get a job."""
    missed_window_ms: 'int'
    """How far `missed: all` reaches back, in milliseconds."""
    pause_with_route: NotRequired['bool | None']
    """True if it creates no jobs while its route is paused. Otherwise absent."""
    overlap: 'Literal["allow", "skip", "wait"]'
    """What happens to a time while an earlier job is unfinished."""
    replace_retries: NotRequired['bool | None']
    """True if the job of a new time cancels earlier jobs that wait for a retry. Otherwise absent."""
    lane: NotRequired['Lane | None']
    """The lane of its jobs. Absent if they have none."""
    jitter_ms: 'int'
    """The limit of `delay_ms`."""
    delay_ms: NotRequired['int']
    """The delay of each job after its nominal time, in milliseconds."""
    keep_last: 'int'
    """How many finished jobs are kept."""
    alert: NotRequired['ScheduleAlert | None']
    """Absent if it sends no alerts."""
    last_success_at: NotRequired['int | None']
    """When the job of its newest successful time was delivered, in milliseconds since 1970. Without `alert`, it is
    known only while that job is kept."""
    overdue: NotRequired['bool | None']
    """True from a missed deadline of its `alert` until the next success or a pause. Otherwise absent."""
    overdue_since: NotRequired['int | None']
    """The missed deadline, in milliseconds since 1970. Absent unless it is overdue."""
    created_at: NotRequired['int']
    """When the schedule was created, in milliseconds since 1970."""
    next: 'list[ScheduleTime]'
    """The next times without a job: ten, or one in a list. Empty during a pause, or without a route."""
    created_count: NotRequired['int']
    """The number of jobs that it has created, without runs and backfills."""
    skipped_count: NotRequired['int']
    """The number of times that got no job."""
    skipped: 'list[ScheduleSkip]'
    """The ten newest runs of skipped times, oldest first."""
    open_jobs: 'list[str]'
    """The ids of up to eight of its newest unfinished jobs."""
    finished_jobs: 'list[ScheduleJob]'
    """Its newest finished jobs, in the order in which they finished."""
    filled: 'list[ScheduleRange]'
    """The 32 newest ranges in which every time has had its job. A backfill leaves them out."""


Gathering: TypeAlias = list[GatheredCall]


JobBatch: TypeAlias = list[JobSpec]


JobState: TypeAlias = Literal["scheduled", "claimed", "retrying", "delivered", "dead", "unknown", "cancelled", "expired"]


ScheduleGathering: TypeAlias = list[GatheredScheduleCall]


class Api:
    """One method for each operation."""

    def __init__(self, send: Callable[..., Any]) -> None:
        self._send = send

    def create_job(
        self,
        db: str,
        collection: str,
        body: JobSpec,
        *,
        if_schedules_idle: bool | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Create a job"""
        return cast("JobChange", self._send(
            "POST", "/job/{db}/{collection}",
            {"db": db, "collection": collection},
            {"if_schedules_idle": if_schedules_idle},
            {"Idempotency-Key": idempotency_key},
            body))

    def list_jobs(
        self,
        db: str,
        collection: str,
        *,
        state: Literal["scheduled", "claimed", "retrying", "delivered", "dead", "unknown", "cancelled", "expired"] | None = None,
        route: str | None = None,
        from_: str | None = None,
        to: str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> JobPage:
        """List jobs"""
        return cast("JobPage", self._send(
            "GET", "/job/{db}/{collection}",
            {"db": db, "collection": collection},
            {"state": state, "route": route, "from": from_, "to": to, "limit": limit, "cursor": cursor},
            {},
            None))

    def create_jobs(
        self,
        db: str,
        collection: str,
        body: JobBatch,
        *,
        idempotency_key: str | None = None,
    ) -> BatchResults:
        """Create up to 10,000 jobs"""
        return cast("BatchResults", self._send(
            "POST", "/job/{db}/{collection}/batch",
            {"db": db, "collection": collection},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def gather_calls(
        self,
        db: str,
        collection: str,
        body: Gathering,
        *,
        idempotency_key: str | None = None,
    ) -> GatheredResults:
        """Send up to 256 changes of jobs together"""
        return cast("GatheredResults", self._send(
            "POST", "/job/{db}/{collection}/gather",
            {"db": db, "collection": collection},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def get_job(
        self,
        db: str,
        collection: str,
        id: str,
    ) -> Job:
        """Read a job"""
        return cast("Job", self._send(
            "GET", "/job/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {},
            {},
            None))

    def put_job(
        self,
        db: str,
        collection: str,
        id: str,
        body: JobSpec,
        *,
        if_waiting: bool | None = None,
        debounce: bool | None = None,
        wait_max_ms: int | None = None,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Create or replace a job"""
        return cast("JobChange", self._send(
            "PUT", "/job/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {"if_waiting": if_waiting, "debounce": debounce, "wait_max_ms": wait_max_ms},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def delete_job(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobDeletion:
        """Cancel a job"""
        return cast("JobDeletion", self._send(
            "DELETE", "/job/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def move_job(
        self,
        db: str,
        collection: str,
        id: str,
        body: JobMove,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Change the trigger time of a job"""
        return cast("JobChange", self._send(
            "POST", "/job/{db}/{collection}/{id}/move",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def run_job(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Send a waiting job now"""
        return cast("JobChange", self._send(
            "POST", "/job/{db}/{collection}/{id}/run",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def redrive_job(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Send a dead or unknown job again"""
        return cast("JobChange", self._send(
            "POST", "/job/{db}/{collection}/{id}/redrive",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def replay_job(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Send a delivered job again"""
        return cast("JobChange", self._send(
            "POST", "/job/{db}/{collection}/{id}/replay",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def give_up_job(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Stop retrying a job"""
        return cast("JobChange", self._send(
            "POST", "/job/{db}/{collection}/{id}/give-up",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def list_all_lanes(
        self,
        db: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> LanePage:
        """List the lanes of a database"""
        return cast("LanePage", self._send(
            "GET", "/lane/{db}",
            {"db": db},
            {"limit": limit, "cursor": cursor},
            {},
            None))

    def get_lane(
        self,
        db: str,
        collection: str,
        key: str,
    ) -> LaneSummary:
        """Read a lane"""
        return cast("LaneSummary", self._send(
            "GET", "/lane/{db}/{collection}/{key}",
            {"db": db, "collection": collection, "key": key},
            {},
            {},
            None))

    def put_lane(
        self,
        db: str,
        collection: str,
        key: str,
        body: LaneLimits,
    ) -> LaneChange:
        """Set the limits of a lane"""
        return cast("LaneChange", self._send(
            "PUT", "/lane/{db}/{collection}/{key}",
            {"db": db, "collection": collection, "key": key},
            {},
            {},
            body))

    def delete_lane(
        self,
        db: str,
        collection: str,
        key: str,
    ) -> LaneChange:
        """Remove the limits of a lane"""
        return cast("LaneChange", self._send(
            "DELETE", "/lane/{db}/{collection}/{key}",
            {"db": db, "collection": collection, "key": key},
            {},
            {},
            None))

    def search_jobs(
        self,
        db: str,
        *,
        collection: str | None = None,
        route: str | None = None,
        state: str | None = None,
        id_prefix: str | None = None,
        lane_id: str | None = None,
        tags: str | None = None,
        reason: str | None = None,
        due_from: str | None = None,
        due_to: str | None = None,
        finished_from: str | None = None,
        finished_to: str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> JobPage:
        """Search the jobs of a database"""
        return cast("JobPage", self._send(
            "GET", "/job/{db}",
            {"db": db},
            {"collection": collection, "route": route, "state": state, "id_prefix": id_prefix, "lane_id": lane_id, "tags": tags, "reason": reason, "due_from": due_from, "due_to": due_to, "finished_from": finished_from, "finished_to": finished_to, "limit": limit, "cursor": cursor},
            {},
            None))

    def count_jobs(
        self,
        db: str,
        *,
        collection: str | None = None,
        route: str | None = None,
        state: str | None = None,
        id_prefix: str | None = None,
        lane_id: str | None = None,
        tags: str | None = None,
        reason: str | None = None,
        due_from: str | None = None,
        due_to: str | None = None,
        finished_from: str | None = None,
        finished_to: str | None = None,
    ) -> Count:
        """Count jobs by state"""
        return cast("Count", self._send(
            "GET", "/count/{db}",
            {"db": db},
            {"collection": collection, "route": route, "state": state, "id_prefix": id_prefix, "lane_id": lane_id, "tags": tags, "reason": reason, "due_from": due_from, "due_to": due_to, "finished_from": finished_from, "finished_to": finished_to},
            {},
            None))

    def count_due_jobs(
        self,
        db: str,
        *,
        collection: str | None = None,
        route: str | None = None,
        state: str | None = None,
        id_prefix: str | None = None,
        lane_id: str | None = None,
        tags: str | None = None,
        reason: str | None = None,
        due_from: str | None = None,
        due_to: str | None = None,
        finished_from: str | None = None,
        finished_to: str | None = None,
        step_ms: int | None = None,
    ) -> Histogram:
        """Count unfinished jobs by when they are due"""
        return cast("Histogram", self._send(
            "GET", "/count/{db}/due",
            {"db": db},
            {"collection": collection, "route": route, "state": state, "id_prefix": id_prefix, "lane_id": lane_id, "tags": tags, "reason": reason, "due_from": due_from, "due_to": due_to, "finished_from": finished_from, "finished_to": finished_to, "step_ms": step_ms},
            {},
            None))

    def count_by_reason(
        self,
        db: str,
        *,
        collection: str | None = None,
        route: str | None = None,
        state: str | None = None,
        id_prefix: str | None = None,
        lane_id: str | None = None,
        tags: str | None = None,
        reason: str | None = None,
        due_from: str | None = None,
        due_to: str | None = None,
        finished_from: str | None = None,
        finished_to: str | None = None,
    ) -> ReasonCounts:
        """Count dead and unknown jobs by reason"""
        return cast("ReasonCounts", self._send(
            "GET", "/count/{db}/reasons",
            {"db": db},
            {"collection": collection, "route": route, "state": state, "id_prefix": id_prefix, "lane_id": lane_id, "tags": tags, "reason": reason, "due_from": due_from, "due_to": due_to, "finished_from": finished_from, "finished_to": finished_to},
            {},
            None))

    def list_collections(
        self,
        db: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> GroupPage:
        """List the collections of a database"""
        return cast("GroupPage", self._send(
            "GET", "/count/{db}/collections",
            {"db": db},
            {"limit": limit, "cursor": cursor},
            {},
            None))

    def count_by_route(
        self,
        db: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> GroupPage:
        """Count jobs by route"""
        return cast("GroupPage", self._send(
            "GET", "/count/{db}/routes",
            {"db": db},
            {"limit": limit, "cursor": cursor},
            {},
            None))

    def list_lanes(
        self,
        db: str,
        *,
        limit: int | None = None,
    ) -> Lanes:
        """List the blocked and the longest lanes"""
        return cast("Lanes", self._send(
            "GET", "/count/{db}/lanes",
            {"db": db},
            {"limit": limit},
            {},
            None))

    def get_forecast(
        self,
        db: str,
        *,
        window_ms: int | None = None,
        step_ms: int | None = None,
        route: str | None = None,
    ) -> Forecast:
        """Forecast due jobs and their delay"""
        return cast("Forecast", self._send(
            "GET", "/count/{db}/forecast",
            {"db": db},
            {"window_ms": window_ms, "step_ms": step_ms, "route": route},
            {},
            None))

    def start_operation(
        self,
        db: str,
        body: OperationSpec,
        *,
        idempotency_key: str | None = None,
        time_machine_direct: str | None = None,
    ) -> OperationChange:
        """Cancel, run, redrive, replay, move or delete all matching jobs"""
        return cast("OperationChange", self._send(
            "POST", "/operation/{db}",
            {"db": db},
            {},
            {"Idempotency-Key": idempotency_key, "Time-Machine-Direct": time_machine_direct},
            body))

    def list_operations(
        self,
        db: str,
    ) -> Operations:
        """List bulk operations"""
        return cast("Operations", self._send(
            "GET", "/operation/{db}",
            {"db": db},
            {},
            {},
            None))

    def get_operation(
        self,
        db: str,
        id: str,
    ) -> Operation:
        """Read a bulk operation"""
        return cast("Operation", self._send(
            "GET", "/operation/{db}/{id}",
            {"db": db, "id": id},
            {},
            {},
            None))

    def stop_operation(
        self,
        db: str,
        id: str,
        *,
        idempotency_key: str | None = None,
    ) -> OperationChange:
        """Stop a bulk operation"""
        return cast("OperationChange", self._send(
            "POST", "/operation/{db}/{id}/stop",
            {"db": db, "id": id},
            {},
            {"Idempotency-Key": idempotency_key},
            None))

    def preview_schedule(
        self,
        db: str,
        collection: str,
        body: SchedulePreview,
    ) -> ScheduleTimes:
        """Show the next times of a timing"""
        return cast("ScheduleTimes", self._send(
            "POST", "/schedule/{db}/{collection}/preview",
            {"db": db, "collection": collection},
            {},
            {},
            body))

    def create_schedule(
        self,
        db: str,
        collection: str,
        body: ScheduleSpec,
        *,
        idempotency_key: str | None = None,
    ) -> WrittenSchedule:
        """Create a schedule"""
        return cast("WrittenSchedule", self._send(
            "POST", "/schedule/{db}/{collection}",
            {"db": db, "collection": collection},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def list_schedules(
        self,
        db: str,
        collection: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
        id_prefix: str | None = None,
    ) -> SchedulePage:
        """List schedules"""
        return cast("SchedulePage", self._send(
            "GET", "/schedule/{db}/{collection}",
            {"db": db, "collection": collection},
            {"limit": limit, "cursor": cursor, "id_prefix": id_prefix},
            {},
            None))

    def gather_schedule_calls(
        self,
        db: str,
        collection: str,
        body: ScheduleGathering,
        *,
        idempotency_key: str | None = None,
    ) -> GatheredResults:
        """Send up to 256 puts, reads and deletes of schedules together"""
        return cast("GatheredResults", self._send(
            "POST", "/schedule/{db}/{collection}/gather",
            {"db": db, "collection": collection},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def list_all_schedules(
        self,
        db: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
        overdue: bool | None = None,
        id_prefix: str | None = None,
        skip_collection_prefix: str | None = None,
    ) -> SchedulePage:
        """List the schedules of all collections"""
        return cast("SchedulePage", self._send(
            "GET", "/schedule/{db}",
            {"db": db},
            {"limit": limit, "cursor": cursor, "overdue": overdue, "id_prefix": id_prefix, "skip_collection_prefix": skip_collection_prefix},
            {},
            None))

    def put_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        body: ScheduleSpec,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> WrittenSchedule:
        """Create or replace a schedule"""
        return cast("WrittenSchedule", self._send(
            "PUT", "/schedule/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def patch_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        body: SchedulePatch,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> ScheduleChange:
        """Change some fields of a schedule"""
        return cast("ScheduleChange", self._send(
            "PATCH", "/schedule/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def get_schedule(
        self,
        db: str,
        collection: str,
        id: str,
    ) -> Schedule:
        """Read a schedule"""
        return cast("Schedule", self._send(
            "GET", "/schedule/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {},
            {},
            None))

    def delete_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> ScheduleDeletion:
        """Delete a schedule"""
        return cast("ScheduleDeletion", self._send(
            "DELETE", "/schedule/{db}/{collection}/{id}",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def pause_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> ScheduleChange:
        """Pause a schedule"""
        return cast("ScheduleChange", self._send(
            "POST", "/schedule/{db}/{collection}/{id}/pause",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def resume_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> ScheduleChange:
        """Resume a schedule"""
        return cast("ScheduleChange", self._send(
            "POST", "/schedule/{db}/{collection}/{id}/resume",
            {"db": db, "collection": collection, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def run_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        *,
        if_idle: bool | None = None,
        idempotency_key: str | None = None,
    ) -> JobChange:
        """Run a schedule now"""
        return cast("JobChange", self._send(
            "POST", "/schedule/{db}/{collection}/{id}/run",
            {"db": db, "collection": collection, "id": id},
            {"if_idle": if_idle},
            {"Idempotency-Key": idempotency_key},
            None))

    def backfill_schedule(
        self,
        db: str,
        collection: str,
        id: str,
        body: Backfill,
        *,
        idempotency_key: str | None = None,
    ) -> BackfillResult:
        """Create the jobs of past times"""
        return cast("BackfillResult", self._send(
            "POST", "/schedule/{db}/{collection}/{id}/backfill",
            {"db": db, "collection": collection, "id": id},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def create_route(
        self,
        db: str,
        body: RouteSpec,
        *,
        idempotency_key: str | None = None,
    ) -> RouteChange:
        """Create a route"""
        return cast("RouteChange", self._send(
            "POST", "/route/{db}",
            {"db": db},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def list_routes(
        self,
        db: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> RoutePage:
        """List the routes of a database"""
        return cast("RoutePage", self._send(
            "GET", "/route/{db}",
            {"db": db},
            {"limit": limit, "cursor": cursor},
            {},
            None))

    def get_route(
        self,
        db: str,
        id: str,
    ) -> Route:
        """Read a route"""
        return cast("Route", self._send(
            "GET", "/route/{db}/{id}",
            {"db": db, "id": id},
            {},
            {},
            None))

    def put_route(
        self,
        db: str,
        id: str,
        body: RouteSpec,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> RouteChange:
        """Create or replace a route"""
        return cast("RouteChange", self._send(
            "PUT", "/route/{db}/{id}",
            {"db": db, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def patch_route(
        self,
        db: str,
        id: str,
        body: RoutePatch,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> RouteChange:
        """Change some fields of a route"""
        return cast("RouteChange", self._send(
            "PATCH", "/route/{db}/{id}",
            {"db": db, "id": id},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def delete_route(
        self,
        db: str,
        id: str,
        *,
        force: bool | None = None,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> RouteChange:
        """Delete a route"""
        return cast("RouteChange", self._send(
            "DELETE", "/route/{db}/{id}",
            {"db": db, "id": id},
            {"force": force},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def test_route(
        self,
        db: str,
        id: str,
        body: RouteTest,
        *,
        idempotency_key: str | None = None,
    ) -> RouteTestResult:
        """Send a test request"""
        return cast("RouteTestResult", self._send(
            "POST", "/route/{db}/{id}/test",
            {"db": db, "id": id},
            {},
            {"Idempotency-Key": idempotency_key},
            body))

    def pause_route(
        self,
        db: str,
        id: str,
        *,
        idempotency_key: str | None = None,
    ) -> RouteChange:
        """Pause a route"""
        return cast("RouteChange", self._send(
            "POST", "/route/{db}/{id}/pause",
            {"db": db, "id": id},
            {},
            {"Idempotency-Key": idempotency_key},
            None))

    def resume_route(
        self,
        db: str,
        id: str,
        *,
        idempotency_key: str | None = None,
    ) -> RouteChange:
        """Resume a route"""
        return cast("RouteChange", self._send(
            "POST", "/route/{db}/{id}/resume",
            {"db": db, "id": id},
            {},
            {"Idempotency-Key": idempotency_key},
            None))

    def declare_application(
        self,
        db: str,
        id: str,
        body: Application,
    ) -> DeclarationResult:
        """Declare an application's routes and schedules"""
        return cast("DeclarationResult", self._send(
            "POST", "/application/{db}/{id}",
            {"db": db, "id": id},
            {},
            {},
            body))

    def list_applications(
        self,
        db: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> ApplicationPage:
        """List the applications of a database"""
        return cast("ApplicationPage", self._send(
            "GET", "/application/{db}",
            {"db": db},
            {"limit": limit, "cursor": cursor},
            {},
            None))

    def pull_jobs(
        self,
        db: str,
        id: str,
        body: Pull,
        *,
        time_machine_receipts: str | None = None,
        time_machine_worker_version: str | None = None,
    ) -> PulledJobs:
        """Wait for due jobs"""
        return cast("PulledJobs", self._send(
            "POST", "/route/{db}/{id}/pull",
            {"db": db, "id": id},
            {},
            {"Time-Machine-Receipts": time_machine_receipts, "Time-Machine-Worker-Version": time_machine_worker_version},
            body))

    def extend_leases(
        self,
        db: str,
        id: str,
        body: Extend,
        *,
        time_machine_receipts: str | None = None,
        time_machine_worker_version: str | None = None,
    ) -> LeaseResults:
        """Extend leases"""
        return cast("LeaseResults", self._send(
            "POST", "/route/{db}/{id}/extend",
            {"db": db, "id": id},
            {},
            {"Time-Machine-Receipts": time_machine_receipts, "Time-Machine-Worker-Version": time_machine_worker_version},
            body))

    def settle_jobs(
        self,
        db: str,
        id: str,
        body: Settle,
    ) -> LeaseResults:
        """Report how jobs have ended"""
        return cast("LeaseResults", self._send(
            "POST", "/route/{db}/{id}/settle",
            {"db": db, "id": id},
            {},
            {},
            body))

    def watch_routes(
        self,
        db: str,
        body: Watch,
        *,
        time_machine_worker_busy: str | None = None,
        time_machine_worker_version: str | None = None,
    ) -> WatchedRoutes:
        """Wait until one of many routes has due jobs"""
        return cast("WatchedRoutes", self._send(
            "POST", "/watch/{db}",
            {"db": db},
            {},
            {"Time-Machine-Worker-Busy": time_machine_worker_busy, "Time-Machine-Worker-Version": time_machine_worker_version},
            body))

    def get_activity(
        self,
        db: str,
    ) -> Activity:
        """Show the attempts of the last hour"""
        return cast("Activity", self._send(
            "GET", "/activity/{db}",
            {"db": db},
            {},
            {},
            None))

    def get_history(
        self,
        db: str,
        *,
        range: Literal["hour", "day", "week"] | None = None,
        route: str | None = None,
    ) -> History:
        """Show up to a week of attempts"""
        return cast("History", self._send(
            "GET", "/activity/{db}/history",
            {"db": db},
            {"range": range, "route": route},
            {},
            None))

    def stream_events(
        self,
        db: str,
        *,
        collection: str | None = None,
        route: str | None = None,
        state: str | None = None,
        id_prefix: str | None = None,
        tags: str | None = None,
        cursor: str | None = None,
    ) -> EventPage:
        """Follow the changes of jobs"""
        return cast("EventPage", self._send(
            "GET", "/event/{db}",
            {"db": db},
            {"collection": collection, "route": route, "state": state, "id_prefix": id_prefix, "tags": tags, "cursor": cursor},
            {},
            None))

    def list_workers(
        self,
        db: str,
    ) -> WorkerList:
        """List the workers"""
        return cast("WorkerList", self._send(
            "GET", "/activity/{db}/workers",
            {"db": db},
            {},
            {},
            None))

    def get_links(
        self,
        db: str,
    ) -> Links:
        """Read the templates of links to traces and logs"""
        return cast("Links", self._send(
            "GET", "/activity/{db}/links",
            {"db": db},
            {},
            {},
            None))

    def list_databases(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
        undecided: bool | None = None,
    ) -> DatabasePage:
        """List the databases"""
        return cast("DatabasePage", self._send(
            "GET", "/database",
            {},
            {"limit": limit, "cursor": cursor, "undecided": undecided},
            {},
            None))

    def get_database(
        self,
        db: str,
    ) -> Database:
        """Read the limits of a database"""
        return cast("Database", self._send(
            "GET", "/database/{db}",
            {"db": db},
            {},
            {},
            None))

    def put_database(
        self,
        db: str,
        body: DatabaseSpec,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> DatabaseChange:
        """Set the limits of a database"""
        return cast("DatabaseChange", self._send(
            "PUT", "/database/{db}",
            {"db": db},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            body))

    def delete_database(
        self,
        db: str,
        *,
        if_match: str | None = None,
        if_none_match: str | None = None,
        idempotency_key: str | None = None,
    ) -> DatabaseDeletion:
        """Delete an empty database"""
        return cast("DatabaseDeletion", self._send(
            "DELETE", "/database/{db}",
            {"db": db},
            {},
            {"If-Match": if_match, "If-None-Match": if_none_match, "Idempotency-Key": idempotency_key},
            None))

    def create_key(
        self,
        body: KeySpec,
    ) -> CreatedKey:
        """Create a key"""
        return cast("CreatedKey", self._send(
            "POST", "/key",
            {},
            {},
            {},
            body))

    def list_keys(
        self,
    ) -> Keys:
        """List the keys"""
        return cast("Keys", self._send(
            "GET", "/key",
            {},
            {},
            {},
            None))

    def get_key(
        self,
        id: str,
    ) -> Key:
        """Read the scopes of a key"""
        return cast("Key", self._send(
            "GET", "/key/{id}",
            {"id": id},
            {},
            {},
            None))

    def delete_key(
        self,
        id: str,
    ) -> KeyDeletion:
        """Revoke a key"""
        return cast("KeyDeletion", self._send(
            "DELETE", "/key/{id}",
            {"id": id},
            {},
            {},
            None))

    def who_am_i(
        self,
    ) -> Caller:
        """Read the scopes of your key"""
        return cast("Caller", self._send(
            "GET", "/whoami",
            {},
            {},
            {},
            None))

    def get_sign_in(
        self,
    ) -> SignIn:
        """Where can I get a token?"""
        return cast("SignIn", self._send(
            "GET", "/sign-in",
            {},
            {},
            {},
            None))

    def describe_cluster(
        self,
    ) -> Cluster:
        """Show the cluster"""
        return cast("Cluster", self._send(
            "GET", "/cluster",
            {},
            {},
            {},
            None))

    def list_nodes(
        self,
    ) -> Nodes:
        """Show the nodes"""
        return cast("Nodes", self._send(
            "GET", "/cluster/nodes",
            {},
            {},
            {},
            None))

    def configure_cluster(
        self,
        body: ClusterConfiguration,
    ) -> Done:
        """Set the number of replicas"""
        return cast("Done", self._send(
            "POST", "/cluster/configure",
            {},
            {},
            {},
            body))

    def join_cluster(
        self,
        body: JoiningNode,
    ) -> Done:
        """Add a node to the cluster"""
        return cast("Done", self._send(
            "POST", "/cluster/join",
            {},
            {},
            {},
            body))

    def remove_from_cluster(
        self,
        body: RemovedNode,
    ) -> Done:
        """Remove a node from the cluster"""
        return cast("Done", self._send(
            "POST", "/cluster/remove",
            {},
            {},
            {},
            body))

    def forget_node(
        self,
        body: RemovedNode,
    ) -> Done:
        """Forget a removed node"""
        return cast("Done", self._send(
            "POST", "/cluster/forget",
            {},
            {},
            {},
            body))

    def check_cluster_health(
        self,
    ) -> ClusterHealth:
        """Show the health of the cluster"""
        return cast("ClusterHealth", self._send(
            "GET", "/cluster/health",
            {},
            {},
            {},
            None))

    def check_node_stop(
        self,
        id: str,
    ) -> StopCheck:
        """May a node be stopped now?"""
        return cast("StopCheck", self._send(
            "GET", "/cluster/nodes/{id}/may-stop",
            {"id": id},
            {},
            {},
            None))

    def drain_node(
        self,
        id: str,
        body: Drain,
    ) -> Done:
        """Drain a node"""
        return cast("Done", self._send(
            "POST", "/cluster/nodes/{id}/drain",
            {"id": id},
            {},
            {},
            body))

    def end_drain(
        self,
        id: str,
    ) -> Done:
        """End the drain of a node"""
        return cast("Done", self._send(
            "DELETE", "/cluster/nodes/{id}/drain",
            {"id": id},
            {},
            {},
            None))

    def recover_cluster(
        self,
        body: Recovery,
    ) -> RecoveryReport:
        """Recover from a lost majority"""
        return cast("RecoveryReport", self._send(
            "POST", "/cluster/recover",
            {},
            {},
            {},
            body))

    def read_backup(
        self,
        *,
        db: str | None = None,
        cursor: str | None = None,
    ) -> BackupPage:
        """Read a page of a backup"""
        return cast("BackupPage", self._send(
            "GET", "/backup",
            {},
            {"db": db, "cursor": cursor},
            {},
            None))

    def record_backup(
        self,
    ) -> Done:
        """Record a good backup"""
        return cast("Done", self._send(
            "POST", "/backup/record",
            {},
            {},
            {},
            None))

    def restore_backup(
        self,
        body: RestorePage,
    ) -> RestoreResult:
        """Restore a page of a backup"""
        return cast("RestoreResult", self._send(
            "POST", "/restore",
            {},
            {},
            {},
            body))

    def fill_losses(
        self,
        body: FillPage,
    ) -> FillResult:
        """Fill losses from a page of a backup"""
        return cast("FillResult", self._send(
            "POST", "/restore/fill",
            {},
            {},
            {},
            body))

    def health(
        self,
    ) -> Health:
        """Is the process ready for requests?"""
        return cast("Health", self._send(
            "GET", "/health",
            {},
            {},
            {},
            None))

    def live(
        self,
    ) -> Health:
        """Is the process alive?"""
        return cast("Health", self._send(
            "GET", "/livez",
            {},
            {},
            {},
            None))

    def ready(
        self,
    ) -> Health:
        """Is the process ready for requests?"""
        return cast("Health", self._send(
            "GET", "/readyz",
            {},
            {},
            {},
            None))


RESPONSE_MARKS: dict[str, list[str]] = {
    "POST /job/{db}/{collection}": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "GET /job/{db}/{collection}": ["cursor", "jobs"],
    "POST /job/{db}/{collection}/batch": ["results"],
    "POST /job/{db}/{collection}/gather": ["results"],
    "GET /job/{db}/{collection}/{id}": ["attempt_count", "attempts", "blocked_by", "collection", "created_at", "db", "expire_after_ms", "finished_at", "lane", "lane_waits_until", "last_attempt", "last_status", "lateness_ms", "meta", "mode", "next_attempt_at", "nominal_time", "progress", "reason", "route", "started_at", "state", "stopped", "successor", "tags", "trigger_time", "version", "waits_for_opening", "waits_in_lane", "webhook_id", "worker"],
    "PUT /job/{db}/{collection}/{id}": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "DELETE /job/{db}/{collection}/{id}": ["attempts", "outcome", "version"],
    "POST /job/{db}/{collection}/{id}/move": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "POST /job/{db}/{collection}/{id}/run": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "POST /job/{db}/{collection}/{id}/redrive": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "POST /job/{db}/{collection}/{id}/replay": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "POST /job/{db}/{collection}/{id}/give-up": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "GET /lane/{db}": ["cursor", "lanes"],
    "GET /lane/{db}/{collection}/{key}": ["blocker", "collection", "concurrency", "fixed_limits", "gap_ms", "holder_count", "key", "waiting_count", "waiting_since"],
    "PUT /lane/{db}/{collection}/{key}": ["blocker", "collection", "concurrency", "fixed_limits", "gap_ms", "holder_count", "key", "waiting_count", "waiting_since"],
    "DELETE /lane/{db}/{collection}/{key}": ["blocker", "collection", "concurrency", "fixed_limits", "gap_ms", "holder_count", "key", "waiting_count", "waiting_since"],
    "GET /job/{db}": ["cursor", "jobs"],
    "GET /count/{db}": ["exact", "states", "total"],
    "GET /count/{db}/due": ["counts", "exact", "from", "step_ms"],
    "GET /count/{db}/reasons": ["exact", "other", "reasons"],
    "GET /count/{db}/collections": ["cursor", "groups"],
    "GET /count/{db}/routes": ["cursor", "groups"],
    "GET /count/{db}/lanes": ["lanes"],
    "GET /count/{db}/forecast": ["coming", "exact", "from", "overdue", "routes", "routes_omitted", "step_ms", "stored", "window_ms"],
    "POST /operation/{db}": ["action", "by_ms", "changed", "created_at", "db", "expected", "filter", "finished_at", "limit", "skipped", "started_by", "state", "warning"],
    "GET /operation/{db}": ["operations"],
    "GET /operation/{db}/{id}": ["action", "by_ms", "changed", "created_at", "db", "expected", "filter", "finished_at", "limit", "skipped", "started_by", "state", "warning"],
    "POST /operation/{db}/{id}/stop": ["action", "by_ms", "changed", "created_at", "db", "expected", "filter", "finished_at", "limit", "skipped", "started_by", "state", "warning"],
    "POST /schedule/{db}/{collection}/preview": ["ambiguous", "description", "time_zone_data", "times", "warning"],
    "POST /schedule/{db}/{collection}": ["alert", "anchor_at", "anchor_local", "collection", "count", "created_at", "created_count", "cron", "dates", "db", "delay_ms", "description", "dialect", "end_at", "every_ms", "exclude_dates", "expire_after_ms", "filled", "finished_jobs", "interval", "jitter_ms", "keep_last", "lane", "last_success_at", "meta", "missed", "missed_window_ms", "mode", "next", "open_jobs", "overdue", "overdue_since", "overlap", "pause_with_route", "replace_retries", "route", "skipped", "skipped_count", "start_at", "state", "tags", "time_zone", "unit", "version", "waiting_for", "warning"],
    "GET /schedule/{db}/{collection}": ["cursor", "schedules"],
    "POST /schedule/{db}/{collection}/gather": ["results"],
    "GET /schedule/{db}": ["cursor", "schedules"],
    "PUT /schedule/{db}/{collection}/{id}": ["alert", "anchor_at", "anchor_local", "collection", "count", "created_at", "created_count", "cron", "dates", "db", "delay_ms", "description", "dialect", "end_at", "every_ms", "exclude_dates", "expire_after_ms", "filled", "finished_jobs", "interval", "jitter_ms", "keep_last", "lane", "last_success_at", "meta", "missed", "missed_window_ms", "mode", "next", "open_jobs", "overdue", "overdue_since", "overlap", "pause_with_route", "replace_retries", "route", "skipped", "skipped_count", "start_at", "state", "tags", "time_zone", "unit", "version", "waiting_for", "warning"],
    "PATCH /schedule/{db}/{collection}/{id}": ["alert", "anchor_at", "anchor_local", "collection", "count", "created_at", "created_count", "cron", "dates", "db", "delay_ms", "description", "dialect", "end_at", "every_ms", "exclude_dates", "expire_after_ms", "filled", "finished_jobs", "interval", "jitter_ms", "keep_last", "lane", "last_success_at", "meta", "missed", "missed_window_ms", "mode", "next", "open_jobs", "overdue", "overdue_since", "overlap", "pause_with_route", "replace_retries", "route", "skipped", "skipped_count", "start_at", "state", "tags", "time_zone", "unit", "version", "waiting_for", "warning"],
    "GET /schedule/{db}/{collection}/{id}": ["alert", "anchor_at", "anchor_local", "collection", "count", "created_at", "created_count", "cron", "dates", "db", "delay_ms", "description", "dialect", "end_at", "every_ms", "exclude_dates", "expire_after_ms", "filled", "finished_jobs", "interval", "jitter_ms", "keep_last", "lane", "last_success_at", "meta", "missed", "missed_window_ms", "mode", "next", "open_jobs", "overdue", "overdue_since", "overlap", "pause_with_route", "replace_retries", "route", "skipped", "skipped_count", "start_at", "state", "tags", "time_zone", "unit", "version", "waiting_for", "warning"],
    "DELETE /schedule/{db}/{collection}/{id}": ["id"],
    "POST /schedule/{db}/{collection}/{id}/pause": ["alert", "anchor_at", "anchor_local", "collection", "count", "created_at", "created_count", "cron", "dates", "db", "delay_ms", "description", "dialect", "end_at", "every_ms", "exclude_dates", "expire_after_ms", "filled", "finished_jobs", "interval", "jitter_ms", "keep_last", "lane", "last_success_at", "meta", "missed", "missed_window_ms", "mode", "next", "open_jobs", "overdue", "overdue_since", "overlap", "pause_with_route", "replace_retries", "route", "skipped", "skipped_count", "start_at", "state", "tags", "time_zone", "unit", "version", "waiting_for", "warning"],
    "POST /schedule/{db}/{collection}/{id}/resume": ["alert", "anchor_at", "anchor_local", "collection", "count", "created_at", "created_count", "cron", "dates", "db", "delay_ms", "description", "dialect", "end_at", "every_ms", "exclude_dates", "expire_after_ms", "filled", "finished_jobs", "interval", "jitter_ms", "keep_last", "lane", "last_success_at", "meta", "missed", "missed_window_ms", "mode", "next", "open_jobs", "overdue", "overdue_since", "overlap", "pause_with_route", "replace_retries", "route", "skipped", "skipped_count", "start_at", "state", "tags", "time_zone", "unit", "version", "waiting_for", "warning"],
    "POST /schedule/{db}/{collection}/{id}/run": ["created", "earlier_attempts", "offset", "state", "successor", "trigger_time", "version", "warning"],
    "POST /schedule/{db}/{collection}/{id}/backfill": ["created_count", "filled_count", "warning"],
    "POST /route/{db}": ["version", "warning"],
    "GET /route/{db}": ["cursor", "routes"],
    "GET /route/{db}/{id}": ["attempts_max", "authorities", "backoff_initial_ms", "backoff_max_ms", "client_certificate", "closes_at", "concurrency", "db", "deleting", "gives_up", "headers", "hours", "keep_delivered", "keep_responses", "lease_ms", "method", "mode", "on_dead", "open_now", "opens_at", "paused", "paused_by_restore", "prefer_new", "rate_per_s", "retry_for_ms", "secret_count", "timeout_ms", "type", "version", "webhook_url"],
    "PUT /route/{db}/{id}": ["version", "warning"],
    "PATCH /route/{db}/{id}": ["version", "warning"],
    "DELETE /route/{db}/{id}": ["version", "warning"],
    "POST /route/{db}/{id}/test": ["error", "message", "ms"],
    "POST /route/{db}/{id}/pause": ["version", "warning"],
    "POST /route/{db}/{id}/resume": ["version", "warning"],
    "POST /application/{db}/{id}": ["changes", "former_routes", "next_in_ms", "refused", "seen", "settled", "warnings"],
    "GET /application/{db}": ["applications", "cursor"],
    "POST /route/{db}/{id}/pull": ["accepts_trace_ids", "awaits_receipts", "awaits_reports", "jobs", "protocol", "warning"],
    "POST /route/{db}/{id}/extend": ["results", "warning"],
    "POST /route/{db}/{id}/settle": ["results", "warning"],
    "POST /watch/{db}": ["missing", "ready"],
    "GET /activity/{db}": ["complete", "expired", "lateness", "minutes", "now", "routes"],
    "GET /activity/{db}/history": ["attempts", "changes", "complete", "now", "points", "step_ms"],
    "GET /event/{db}": ["cursor", "events", "gap", "more"],
    "GET /activity/{db}/workers": ["complete", "now", "workers"],
    "GET /activity/{db}/links": ["logs", "trace"],
    "GET /database": ["cursor", "databases"],
    "GET /database/{db}": ["allow_networks", "claims_max", "db", "dead_retention_ms", "effective", "fingerprint", "finished_retention_ms", "job_bytes_max", "jobs_max", "keep_delivered", "request_bytes_max", "routes_max", "usage", "version"],
    "PUT /database/{db}": ["db", "version", "warning"],
    "DELETE /database/{db}": ["db"],
    "POST /key": ["created_at", "expires_at", "key", "name", "scopes", "source"],
    "GET /key": ["keys"],
    "GET /key/{id}": ["created_at", "expires_at", "name", "scopes", "source"],
    "DELETE /key/{id}": ["id"],
    "GET /whoami": ["expires_at", "name", "scopes"],
    "GET /sign-in": ["accepted", "audience", "client_id", "enabled", "issuer", "login_port", "parameters", "scope", "sign_out_parameters"],
    "GET /cluster": ["feature_level", "feature_level_held_by", "fingerprint", "nodes", "replica_target", "replicas", "system_leader", "vnode_count", "vnodes"],
    "GET /cluster/nodes": ["nodes"],
    "POST /cluster/configure": ["status"],
    "POST /cluster/join": ["status"],
    "POST /cluster/remove": ["status"],
    "POST /cluster/forget": ["status"],
    "GET /cluster/health": ["down_nodes", "leaderless_vnodes", "problems", "under_replicated_vnodes"],
    "GET /cluster/nodes/{id}/may-stop": ["drained", "endangered_vnodes", "leaders", "may_stop", "memberships", "outage_unavoidable", "reason", "system_group_endangered"],
    "POST /cluster/nodes/{id}/drain": ["status"],
    "DELETE /cluster/nodes/{id}/drain": ["status"],
    "POST /cluster/recover": ["absent_nodes", "confirmation", "groups", "risks"],
    "GET /backup": ["active_routes", "count", "cursor", "data", "due", "kind", "losses", "offset"],
    "POST /backup/record": ["status"],
    "POST /restore": ["changed_offset", "different", "different_lanes", "in_doubt", "paused", "paused_again", "paused_routes", "restored", "restored_lanes", "skipped"],
    "POST /restore/fill": ["filled", "in_doubt", "losses", "paused", "paused_again"],
    "GET /health": ["reason"],
    "GET /livez": ["reason"],
    "GET /readyz": ["reason"],
}
"""A successful response of a node has at least one of the fields of its operation."""
