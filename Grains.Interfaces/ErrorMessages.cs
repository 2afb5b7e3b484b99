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

    /// <summary>Returns the default message of an error code; a generic one if the code has none.</summary>
    public static string Of(string code) => code switch
    {
        ErrorCodes.InvalidRequest => "The request is malformed, or a field is out of its range.",
        ErrorCodes.JobNotFound => "There is no such job, or its retention is over.",
        ErrorCodes.JobExists => "The id is taken by a job with other content, or by one that is finished.",
        ErrorCodes.VersionMismatch => "Version mismatch: details show the current version.",
        ErrorCodes.TooLate => "An attempt is under way, or was made already.",
        ErrorCodes.Finished => "The job is finished already.",
        ErrorCodes.MetaDeleted => "The job was delivered, and its meta was deleted.",
        ErrorCodes.NotRedrivable => "The job is not dead or unknown, so there is nothing to redrive.",
        ErrorCodes.TooManyRequests =>
            "The job was changed too often within a minute by requests with an Idempotency-Key.",
        ErrorCodes.RouteNotFound => "There is no such route.",
        ErrorCodes.RouteDeleted => "The route was deleted.",
        ErrorCodes.RouteInUse => "The route has unfinished jobs.",
        ErrorCodes.RouteExists => "A route with this id and other content exists.",
        ErrorCodes.VNodeFull => "A limit of the store is reached.",
        ErrorCodes.NotLeader => "The job's vnode has no leader at the moment. Nothing was done.",
        ErrorCodes.Overloaded => "A queue is at its limit. Nothing was done.",
        ErrorCodes.ProposalLost => "A change of leader interrupted the request. Nothing was done.",
        ErrorCodes.OutcomeUnknown =>
            "No response came in time: the change may or may not take effect. Repeat it with the same Idempotency-Key.",
        ErrorCodes.Unavailable => "No leader responded in time. Nothing was done.",
        ErrorCodes.StorageFull => "Too little disk space is left for new jobs. Nothing was done.",
        ErrorCodes.VNodeDamaged => "The only copy of the job's vnode is damaged. An operator must repair it.",
        ErrorCodes.UnsupportedFormat => "Another node uses a newer version of the format.",
        ErrorCodes.MalformedFormat => "Another node sent a message that cannot be read.",
        ErrorCodes.KeyReused => "The Idempotency-Key was already used for another request.",
        ErrorCodes.NodeActive => "The node was active with another disk too recently.",
        ErrorCodes.VersionTooOld => "The node's version cannot read what the cluster writes.",
        ErrorCodes.DatabaseRoutesFull =>
            "The database has as many routes as its routes_max allows. Delete some, or raise it" + InItsRecord,
        ErrorCodes.DatabaseJobsFull =>
            "The database has as many unfinished jobs as its jobs_max allows. Raise it" + InItsRecord,
        ErrorCodes.DatabaseBytesFull =>
            "The jobs of the database take as many bytes as its job_bytes_max allows. Raise it" + InItsRecord,
        ErrorCodes.TooManyTests =>
            "The route was tested less than a second ago, or too many tests are being sent. Nothing was sent.",
        ErrorCodes.ApiKeyNotFound => "There is no such key.",
        ErrorCodes.ApiKeyExists => "There is a key of this name. Choose another name, or delete that key first.",
        ErrorCodes.ApiKeysFull => "The cluster has as many keys as it may. Delete some.",
        ErrorCodes.ApiKeyOfSettings =>
            "The key is in the settings: remove it there, on all nodes, and restart them one after the other.",
        ErrorCodes.TooManyWrongKeys => "Too many unknown keys came from this address. The key was not checked.",
        _ => "The request was refused.",
    };
}
