using System.Globalization;
using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>The file paths of one replica. Its rows belong to a generation, and one file names the current generation.
/// A snapshot is written as the next generation; replacing that file switches to it atomically.</summary>
/// <remarks>Format: docs/formats/job-store.md.</remarks>
internal sealed class StorePaths
{
    /// <summary>The name of the empty file that marks a store as damaged.</summary>
    public const string DamageName = "damaged";

    private const string CurrentName = "current";
    private const string RowsPrefix = "rows-";
    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly uint _generation;

    private StorePaths(IFileSystem files, string directory, uint generation)
    {
        _files = files;
        _directory = directory;
        _generation = generation;
    }

    public string Rows => Path.Combine(_directory, RowsPrefix + Name);

    private string Name => _generation.ToString(CultureInfo.InvariantCulture);

    /// <summary>Finds the current generation; the first one if the replica is new.</summary>
    /// <exception cref="StoreDamagedException">The file that names it is damaged, and there are several.
    /// </exception>
    public static StorePaths Open(IFileSystem files, string directory)
    {
        ArgumentNullException.ThrowIfNull(files);
        files.CreateDirectory(directory);
        files.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(directory))!);
        var paths = Find(files, directory);
        if (files.FileExists(Path.Combine(directory, CurrentName)) && ReadCurrent(files, directory) is null)
        {
            paths.MakeCurrent();
        }

        return paths;
    }

    /// <summary>Like <see cref="Open"/>, but changes nothing.</summary>
    public static StorePaths Find(IFileSystem files, string directory) =>
        new(files, directory, ReadCurrent(files, directory) ?? OnlyGenerationOf(files, directory));

    public StorePaths Next() => new(_files, _directory, _generation + 1);

    public void DeleteOthers()
    {
        foreach (var directory in _files.Directories(_directory))
        {
            if (directory != Rows)
            {
                _files.DeleteDirectory(directory);
            }
        }

        foreach (var file in _files.Files(_directory))
        {
            if (Path.GetFileName(file) is not (CurrentName or DamageName))
            {
                _files.DeleteFile(file);
            }
        }
    }

    public void Delete() => _files.DeleteDirectory(Rows);

    /// <summary>Switches to this generation, atomically and durably.</summary>
    public void MakeCurrent()
    {
        var writer = new ByteWriter(16);
        writer.U32(_generation);
        CheckedFile.Replace(_files, Path.Combine(_directory, CurrentName), writer.Written);
    }

    /// <returns>Null if the file is damaged.</returns>
    private static uint? ReadCurrent(IFileSystem files, string directory)
    {
        var path = Path.Combine(directory, CurrentName);
        if (!files.FileExists(path))
        {
            return 1;
        }

        var reader = new ByteReader(CheckedFile.ReadReplaceable(files, path));
        var generation = reader.U32();
        return reader.AtEnd ? generation : null;
    }

    /// <summary>The current generation is never deleted, so a single generation must be the current one.</summary>
    private static uint OnlyGenerationOf(IFileSystem files, string directory) =>
        files.Directories(directory) is [var only]
        && Path.GetFileName(only).Split(RowsPrefix) is ["", var number]
        && uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var generation)
            ? generation
            : throw new StoreDamagedException($"'{Path.Combine(directory, CurrentName)}' names no generation");
}
