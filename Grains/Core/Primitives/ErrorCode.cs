namespace TimeMachine.Core.Primitives;

/// <summary>Why a request was refused. Numbers are stable and never reused. Each has a page in docs/errors.</summary>
public enum ErrorCode : ushort
{
    /// <summary>Not refused.</summary>
    None = 0,

    /// <summary>The request is malformed or a field is out of its range.</summary>
    InvalidRequest = 1,

    /// <summary>No such job, or its retention is over.</summary>
    JobNotFound = 2,

    /// <summary>A job with this id exists and has different content.</summary>
    JobExists = 3,

    /// <summary>If-Match does not match the current version.</summary>
    VersionMismatch = 4,

    /// <summary>The version is claimed or was attempted: it can no longer be replaced.</summary>
    TooLate = 5,

    /// <summary>The job is already finished.</summary>
    Finished = 6,

    /// <summary>The job's meta was deleted when the job was delivered.</summary>
    MetaDeleted = 7,

    /// <summary>The job is not dead or unknown, so there is nothing to redrive.</summary>
    NotRedrivable = 8,

    /// <summary>The job has reached its limit of recent request ids.</summary>
    TooManyRequests = 9,

    /// <summary>No such route.</summary>
    RouteNotFound = 10,

    /// <summary>The route was deleted.</summary>
    RouteDeleted = 11,

    /// <summary>The route has unfinished jobs.</summary>
    RouteInUse = 12,

    /// <summary>A limit of the vnode's applied state is reached.</summary>
    VNodeFull = 13,

    /// <summary>This replica does not lead; nothing was proposed.</summary>
    NotLeader = 14,

    /// <summary>A queue is at its limit; nothing was proposed.</summary>
    Overloaded = 15,

    /// <summary>The proposal was replaced by another leader's entry; it never takes effect.</summary>
    ProposalLost = 16,

    /// <summary>No response arrived in time; the request may or may not take effect.</summary>
    OutcomeUnknown = 17,

    /// <summary>No leader responded in time; nothing took effect.</summary>
    Unavailable = 18,

    /// <summary>Too little disk space, log space or memory; only new work is refused.</summary>
    StorageFull = 19,

    /// <summary>The vnode's only copy is damaged.</summary>
    VNodeDamaged = 20,

    /// <summary>The format version is newer than this program.</summary>
    UnsupportedFormat = 21,

    /// <summary>The bytes do not conform to their format.</summary>
    MalformedFormat = 22,

    /// <summary>A node with this name and another disk was active too recently.</summary>
    NodeActive = 23,

    /// <summary>The API key is missing or unknown.</summary>
    Unauthorized = 24,

    /// <summary>The API key does not permit this operation.</summary>
    Forbidden = 25,

    /// <summary>No such path.</summary>
    PathNotFound = 26,

    /// <summary>The path does not support the HTTP method.</summary>
    MethodNotAllowed = 27,

    /// <summary>The body is longer than its limit.</summary>
    BodyTooLarge = 28,

    /// <summary>The body's media type or encoding is not supported.</summary>
    UnsupportedMediaType = 29,

    /// <summary>The plan of the cluster does not allow this change.</summary>
    PlanConflict = 30,

    /// <summary>The route exists and has different content.</summary>
    RouteExists = 31,

    /// <summary>No such node.</summary>
    NodeNotFound = 32,

    /// <summary>The Idempotency-Key was already used for a different request.</summary>
    KeyReused = 33,

    /// <summary>The node's version cannot read what the cluster writes: see <see cref="FeatureLevel"/>.</summary>
    VersionTooOld = 34,

    /// <summary>The body took too long to arrive.</summary>
    BodyTooSlow = 40,

    /// <summary>The body's transfer coding is not supported.</summary>
    UnsupportedTransferCoding = 41,

    /// <summary>The database has reached its limit of routes.</summary>
    DatabaseRoutesFull = 50,

    /// <summary>The database has reached its limit of unfinished jobs.</summary>
    DatabaseJobsFull = 51,

    /// <summary>The jobs of the database have reached their limit of bytes.</summary>
    DatabaseBytesFull = 52,

    /// <summary>The route was tested too often in a short time.</summary>
    TooManyTests = 53,

    /// <summary>The database has routes, schedules or unfinished jobs.</summary>
    DatabaseInUse = 54,

    /// <summary>No such API key.</summary>
    ApiKeyNotFound = 60,

    /// <summary>An API key with this name exists.</summary>
    ApiKeyExists = 61,

    /// <summary>The cluster has reached its limit of API keys.</summary>
    ApiKeysFull = 62,

    /// <summary>The key is in the settings, so the REST interface cannot delete it.</summary>
    ApiKeyOfSettings = 63,

    /// <summary>The client's address sent too many unknown API keys.</summary>
    TooManyWrongKeys = 64,

    /// <summary>No such schedule.</summary>
    ScheduleNotFound = 70,

    /// <summary>A schedule with this id exists and has a different definition.</summary>
    ScheduleExists = 71,

    /// <summary>The schedule no longer knows which times of a range have had their jobs.</summary>
    RangeForgotten = 72,

    /// <summary>No such bulk operation.</summary>
    OperationNotFound = 80,

    /// <summary>Too many bulk operations are running, or a running one conflicts with the new one.</summary>
    TooManyOperations = 81,

    /// <summary>Jobs that an older version has written are still being indexed.</summary>
    IndexBuilding = 82,

    /// <summary>A defect of the program has ended a request that changes nothing.</summary>
    InternalError = 90,
}
