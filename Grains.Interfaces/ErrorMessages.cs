namespace TimeMachine.Grains.Interfaces;

/// <summary>The default message of each error code, used when there is no more specific one.</summary>
public static class ErrorMessages
{
    /// <summary><see cref="ErrorCodes.VersionMismatch"/>, if nothing exists under the name.</summary>
    public const string NoVersion = "Version mismatch: nothing of this name exists, so there is no version to match.";

    /// <summary><see cref="ErrorCodes.TooLate"/>, during an attempt.</summary>
    public const string AttemptUnderWay =
        "An attempt is under way. Wait for its outcome, or delete the job to stop further attempts.";

    /// <summary><see cref="ErrorCodes.TooLate"/>, between two attempts.</summary>
    public const string Attempted = "The job was attempted: only a request with If-Match replaces it.";

    /// <summary>A PUT of one limit alone would reset the others.</summary>
    private const string InItsRecord =
        " in the record of the database: read it by GET /database/NAME, change it, and PUT all of it.";

    private static readonly Dictionary<string, (int Status, string Text)> Table = new()
    {
        [ErrorCodes.InvalidRequest] = (400, "The request is malformed, or a field is out of its range."),
        [ErrorCodes.JobNotFound] = (404, "There is no such job, or its retention is over."),
        [ErrorCodes.JobExists] = (409, "The id is taken by a job with other content, or by one that is finished. "
            + "To use it again, send a PUT. In .NET, EnqueueAsync runs a job unless it is waiting or running."),
        [ErrorCodes.VersionMismatch] = (412, "Version mismatch: details show the current version."),
        [ErrorCodes.TooLate] = (409, "An attempt is under way, or was made already."),
        [ErrorCodes.Finished] = (409, "The job is finished already."),
        [ErrorCodes.MetaDeleted] = (410, "The job was delivered, and its meta was deleted."),
        [ErrorCodes.NotRedrivable] = (409, "The job is not dead or unknown, so there is nothing to redrive."),
        [ErrorCodes.TooManyRequests] =
            (429, "The job was changed too often within a minute by requests with an Idempotency-Key."),
        [ErrorCodes.RouteNotFound] = (404, "There is no such route."),
        [ErrorCodes.RouteDeleted] = (409, "The route was deleted."),
        [ErrorCodes.RouteInUse] = (409, "The route has unfinished jobs or schedules."),
        [ErrorCodes.VNodeFull] = (507, "A limit of the store is reached. Dead and unknown jobs count towards it."),
        [ErrorCodes.NotLeader] = (503, "The job's vnode has no leader at the moment. Nothing was done."),
        [ErrorCodes.Overloaded] = (429, "A queue or its memory is at its limit. Nothing was done."),
        [ErrorCodes.ProposalLost] = (503, "A change of leader interrupted the request. Nothing was done."),
        [ErrorCodes.OutcomeUnknown] = (
            503,
            "No response came in time: the change may or may not take effect. "
            + "Repeat it with the same Idempotency-Key."),
        [ErrorCodes.Unavailable] = (503, "No leader responded in time. Nothing was done."),
        [ErrorCodes.StorageFull] =
            (507, "Too little disk space, log space or memory is left. Nothing was done. Add disk space or memory."),
        [ErrorCodes.VNodeDamaged] = (503, "The only copy of the job's vnode is damaged. An operator must repair it."),
        [ErrorCodes.UnsupportedFormat] = (503, "Another node uses a newer version of the format."),
        [ErrorCodes.MalformedFormat] = (503, "Another node sent a message that cannot be read."),
        [ErrorCodes.NodeActive] = (409, "The node was active with another disk too recently."),
        [ErrorCodes.Unauthorized] =
            (401, "The request needs the header 'Authorization: Bearer <key>' with a key that is known."),
        [ErrorCodes.Forbidden] = (403, "The key does not allow this request."),
        [ErrorCodes.PathNotFound] = (404, "There is nothing at this path; /swagger shows all there is. A slash in a "
            + "name must arrive as %2F, also through a proxy."),
        [ErrorCodes.MethodNotAllowed] = (405, "The path does not support this method."),
        [ErrorCodes.BodyTooLarge] = (413, "The body is longer than its limit."),
        [ErrorCodes.UnsupportedMediaType] = (415, "The media type or encoding of the body is not supported."),
        [ErrorCodes.PlanConflict] = (409, "The plan of the cluster does not allow this change."),
        [ErrorCodes.RouteExists] = (409, "A route with this id and other content exists."),
        [ErrorCodes.NodeNotFound] = (404, "There is no such node."),
        [ErrorCodes.KeyReused] = (422, "The Idempotency-Key was already used for another request."),
        [ErrorCodes.VersionTooOld] = (409, "The node's version cannot read what the cluster writes."),
        [ErrorCodes.BodyTooSlow] = (408, "The body arrived too slowly. Nothing was done."),
        [ErrorCodes.UnsupportedTransferCoding] = (501, "Transfer-Encoding must be chunked, and nothing else."),
        [ErrorCodes.DatabaseRoutesFull] =
            (507, "The database has as many routes as its routes_max allows. Delete some, or raise it" + InItsRecord),
        [ErrorCodes.DatabaseJobsFull] =
            (507, "The database has as many unfinished jobs as its jobs_max allows. Raise it" + InItsRecord),
        [ErrorCodes.DatabaseBytesFull] =
            (507, "The jobs of the database take as many bytes as its job_bytes_max allows. Its dead and unknown jobs "
                + "count too: redrive or delete them. Or raise the limit" + InItsRecord),
        [ErrorCodes.TooManyTests] =
            (429, "The route was tested less than a second ago, or too many tests are being sent. Nothing was sent."),
        [ErrorCodes.DatabaseInUse] =
            (409, "The database has routes, schedules, or unfinished, dead or unknown jobs. Delete them first."),
        [ErrorCodes.ApiKeyNotFound] = (404, "There is no such key."),
        [ErrorCodes.ApiKeyExists] =
            (409, "There is a key of this name. Choose another name, or delete that key first."),
        [ErrorCodes.ApiKeysFull] = (507, "The cluster has as many keys as it may. Delete some."),
        [ErrorCodes.ApiKeyOfSettings] =
            (409, "The key is in the settings: remove it there, on all nodes, and restart them one after the other."),
        [ErrorCodes.TooManyWrongKeys] = (429, "Too many unknown keys came from this address. The key was not checked."),
        [ErrorCodes.ScheduleNotFound] = (404, "There is no such schedule."),
        [ErrorCodes.ScheduleExists] = (409, "A schedule with this id and a different definition exists."),
        [ErrorCodes.RangeForgotten] =
            (409, "The schedule no longer knows which times of this range have had their jobs. Choose a later range."),
        [ErrorCodes.OperationNotFound] = (404, "There is no such bulk operation."),
        [ErrorCodes.TooManyOperations] =
            (429, "Too many bulk operations are running, or one conflicts with this one. Wait, or stop one."),
        [ErrorCodes.IndexBuilding] = (503, "The cluster is still indexing the jobs that an older version has written."),
        [ErrorCodes.InternalError] = (500, "An internal error occurred. Nothing was changed. The log has the cause."),
    };

    /// <summary>Returns the default message of an error code.</summary>
    public static string Of(string code) => RowOf(code).Text;

    /// <summary>Returns the HTTP status of an error code. An unknown code, which a newer node may send, has 503.
    /// </summary>
    public static int StatusOf(string code) => RowOf(code).Status;

    private static (int Status, string Text) RowOf(string code) =>
        Table.GetValueOrDefault(code, (503, "The request was refused."));
}
