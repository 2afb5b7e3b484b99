using Microsoft.Extensions.Logging;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>Finds a store of the application whose jobs would never run after this start.</summary>
/// <remarks>Each search returns the reason to refuse the start, or null.</remarks>
internal sealed partial class AbandonedStores(DirectoryChoice choice, ILogger log)
{
    /// <summary>The directory has this suffix while <c>tm backup move</c> works on it.</summary>
    private const string MovingSuffix = ".moving";

    public Task<string?> FindBesideClusterAsync(CancellationToken token) => FindAsync(
        StoresIn(choice.ListUnderOtherRoots().Prepend(choice.FullPath)),
        "the settings name a cluster",
        "Move its jobs to the cluster as docs/local-node.md describes, or remove Urls.",
        token);

    /// <summary>Instances of one program may each have a store, and one that is in use is not abandoned. But no new
    /// store is created beside it, because its holder may be the old instance of a rolling update.</summary>
    public Task<string?> FindBesideNodeAsync(CancellationToken token)
    {
        var own = new LocalDirectory(choice.FullPath);
        var misplaced = StoresIn(choice.ListUnderOtherRoots());
        var others = HasStore(own.FullPath)
            ? misplaced.Where(other => !other.HasHolder && !AreOneStore(own, other))
            : misplaced.Concat(StoresIn(choice.ListReplaced()));
        return FindAsync(
            others,
            $"this start would use '{own.FullPath}'",
            $"To use that store, put its absolute path into {LocalNodeService.Section}:{DirectoryChoice.Setting}.",
            token);
    }

    private static bool HasStore(string path) => Directory.Exists(Path.Combine(path, NodeFolder.FirstNode));

    private static IEnumerable<LocalDirectory> StoresIn(IEnumerable<string> paths) =>
        paths.Where(HasStore).Select(static path => new LocalDirectory(path));

    /// <summary>A store's random key identifies it through any link or mount, and in a copy.</summary>
    private static bool AreOneStore(LocalDirectory first, LocalDirectory second) =>
        new KeyFiles(first).ReadApiKey() == new KeyFiles(second).ReadApiKey();

    private async Task<string?> FindAsync(
        IEnumerable<LocalDirectory> stores, string cause, string remedy, CancellationToken token)
    {
        var path = Path.TrimEndingDirectorySeparator(choice.FullPath);
        if (HasStore(path + MovingSuffix))
        {
            return $"The application does not start, because the move of '{path}' to a cluster is incomplete. Repeat "
                + "'tm backup move' with the same arguments until it succeeds.";
        }

        foreach (var store in stores)
        {
            if (await DescribeWorkAsync(store, token).ConfigureAwait(false) is { } work)
            {
                var alternative = store.HasHolder
                    ? "Another process is using that store. If each instance needs its own, stop that process, move "
                        + $"its directory, and set {DirectoryChoice.Setting} for both."
                    : "If you no longer need these jobs, rename their directory.";
                return $"The application does not start, because {cause}, and the jobs in '{store.FullPath}' would "
                    + $"never run. {work} {remedy} {alternative}";
            }
        }

        return null;
    }

    /// <returns>Null if nothing in the store is left to run.</returns>
    private async Task<string?> DescribeWorkAsync(LocalDirectory store, CancellationToken token)
    {
        try
        {
            var left = await LeftJobs.CountAsync(store, token).ConfigureAwait(false);
            if (left.UnfinishedCount + left.ScheduleCount > 0)
            {
                return $"Unfinished jobs: {left.UnfinishedCount}, schedules: {left.ScheduleCount}.";
            }

            if (!store.HasHolder)
            {
                var level = left.DeadCount > 0 ? LogLevel.Warning : LogLevel.Information;
                LogFinished(level, store.FullPath, left.DeadCount);
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or TimeMachineException)
        {
            return $"They could not be counted. {error.Message}";
        }
    }

    [LoggerMessage(
        "The unused store in {Directory} has no unfinished jobs and no schedules. Dead jobs: {DeadCount}. Each start "
        + "checks it again, until you rename or delete it.")]
    private partial void LogFinished(LogLevel level, string directory, long deadCount);
}
