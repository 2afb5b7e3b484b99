using Microsoft.Extensions.Logging;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Ends the process of a node that cannot work.</summary>
internal sealed partial class NodeExit(
    LocalNode local, Readiness readiness, NodeServiceOptions options, ILogger<NodeExit> log)
{
    private int _tooOldCount;

    /// <summary>Logs why the node cannot work, and ends the process.</summary>
    public void Refuse(Exception error)
    {
        var problem = error switch
        {
            DirectoryInUseException or NameInUseException => NodeStartProblem.InUse,
            InvalidDataException or VersionTooOldException => NodeStartProblem.NeedsDecision,
            DiskFullException => NodeStartProblem.StorageFull,
            _ => NodeStartProblem.Failed,
        };
        readiness.Note(error.Message);
        LogCannotStart(local.Name, problem, problem == NodeStartProblem.Failed ? error.ToString() : error.Message);
        if (options.CannotStart is { } cannotStart)
        {
            cannotStart(problem, error.Message);
        }
        else
        {
            Fail(error);
        }
    }

    /// <summary>Ends a running node whose version cannot read the cluster's level.</summary>
    public void EndIfTooOld(int level)
    {
        if (level > local.LevelMax.Value && Interlocked.Increment(ref _tooOldCount) == 1)
        {
            Refuse(new VersionTooOldException(new FeatureLevel((ushort)level), local.LevelMax));
        }
    }

    /// <summary>Ends the process after an unexpected error, so that it acknowledges nothing more.</summary>
    public void Fail(Exception error)
    {
        LogFailed(error);
        FatalErrors.End(error);
    }

    [LoggerMessage(LogLevel.Critical, "Node {Node} cannot start ({Problem}): {Reason}")]
    private partial void LogCannotStart(string node, NodeStartProblem problem, string reason);

    [LoggerMessage(LogLevel.Critical, "A fatal error occurred. The process ends.")]
    private partial void LogFailed(Exception error);
}
