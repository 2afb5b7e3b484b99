namespace TimeMachine.Cli.Backups;

/// <summary>How a move goes on with its jobs. A job that is missing from a written page may have run on an active
/// route, so no page is sent again once the cluster has confirmed it.</summary>
/// <param name="WrittenCount">The number of pages of jobs that earlier runs have written.</param>
/// <param name="IsNextInDoubt">Whether jobs of the next page may have run, and have left no trace.</param>
/// <param name="OnWritten">Saves the new number before another page is sent.</param>
internal sealed record MovedPages(int WrittenCount, bool IsNextInDoubt, Action<int> OnWritten);
