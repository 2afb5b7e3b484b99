using System.Globalization;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>Finds the segments of a replica's store that may be damaged, and changes none of its files.</summary>
internal sealed class ReadableStore(IFileSystem files, string directory)
{
    /// <summary>Returns the segments, from the oldest to the newest.</summary>
    /// <param name="isListed">False if the manifest is lost or names other files. A segment may then be missing, or be
    /// one that a merge has replaced.</param>
    public List<ReadableSegment> ReadSegments(out bool isListed)
    {
        var tree = new TreeFiles(files, FindGeneration());
        var found = FindSegments(tree);
        var listed = ReadManifest(tree);
        var foundIds = found.ConvertAll(static segment => segment.Id);
        var listedIds = listed?.ConvertAll(static segment => segment.Id) ?? [];
        isListed = listed is not null && !(foundIds.Except(listedIds).Any() && listedIds.Except(foundIds).Any());
        return isListed ? listed! : found;
    }

    private static List<ReadableSegment>? ReadManifest(TreeFiles tree)
    {
        try
        {
            var ids = StoreInspector.SegmentsOf(tree.ReadManifest());
            ids.Reverse();
            return ids.ConvertAll(id => new ReadableSegment(tree, id));
        }
        catch (Exception error) when (error is StoreDamagedException or IOException)
        {
            return null;
        }
    }

    private static long? NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>A merge gives old rows a new segment id, so the ids alone do not order the segments.</summary>
    private List<ReadableSegment> FindSegments(TreeFiles tree) =>
    [
        .. files.Files(FindGeneration())
            .Select(static path => NumberOf(Path.GetFileName(path).Split('.')[0]))
            .OfType<long>()
            .Distinct()
            .Select(id => new ReadableSegment(tree, id))
            .OrderBy(static segment => segment.ReadCheckpoint())
            .ThenBy(static segment => segment.Id),
    ];

    private string FindGeneration()
    {
        if (ReadCurrent() is { } current && files.Files(current).Count > 0)
        {
            return current;
        }

        // If there are two generations, the later one is a snapshot that may be incomplete.
        var generations = files.Directories(directory).Where(path => files.Files(path).Count > 0);
        return generations.MinBy(static path => NumberOf(path[(path.LastIndexOf('-') + 1)..])) ?? directory;
    }

    private string? ReadCurrent()
    {
        try
        {
            return StorePaths.Find(files, directory).Rows;
        }
        catch (Exception error) when (error is StoreDamagedException or IOException)
        {
            return null;
        }
    }
}
