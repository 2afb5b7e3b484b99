using System.Text.Json;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>Verifies the job stores of a node, which may be running. Changes nothing.</summary>
public static class StoreInspector
{
    /// <summary>A running node replaces files, so damage counts only if this many reads in a row find it.</summary>
    private const int LooksMax = 3;

    /// <summary>Checks every page of the stores in a directory, apart from those that were set aside.</summary>
    /// <returns>The first damage of each damaged store.</returns>
    public static IReadOnlyList<string> Verify(IFileSystem files, string directory, out int storeCount)
    {
        ArgumentNullException.ThrowIfNull(files);
        var stores = files.Directories(directory).Where(static path => !Path.HasExtension(path)).ToList();
        storeCount = stores.Count;
        return [.. stores.Select(store => FindLastingDamage(files, store)).OfType<string>()];
    }

    private static string? FindLastingDamage(IFileSystem files, string store)
    {
        var damage = FindDamage(files, store);
        for (var look = 1; look < LooksMax && damage is not null; look++)
        {
            damage = FindDamage(files, store);
        }

        return damage;
    }

    private static string? FindDamage(IFileSystem files, string store)
    {
        try
        {
            var tree = new TreeFiles(files, StorePaths.Find(files, store).Rows);
            foreach (var segment in SegmentsOf(tree.ReadManifest()))
            {
                SegmentCheck.Run(tree, segment, 0, int.MaxValue);
            }

            return null;
        }
        catch (StoreDamagedException damage)
        {
            return damage.Message;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return $"'{store}' cannot be read: {error.Message}";
        }
    }

    /// <summary>Reads ZoneTree's catalogue. Opening the tree would delete the files of an unfinished merge.</summary>
    /// <returns>The ids of the segments, newest first.</returns>
    internal static List<long> SegmentsOf(byte[]? manifest)
    {
        if (manifest is null)
        {
            return [];
        }

        using var catalogue = JsonDocument.Parse(manifest);
        var bottom = catalogue.RootElement.GetProperty("BottomSegments");
        List<long> segments = [catalogue.RootElement.GetProperty("DiskSegment").GetInt64()];
        if (bottom.ValueKind == JsonValueKind.Array)
        {
            segments.AddRange(bottom.EnumerateArray().Select(static id => id.GetInt64()));
        }

        return segments.FindAll(static id => id != 0);
    }
}
