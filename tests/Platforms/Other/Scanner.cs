using System.Runtime.CompilerServices;

/// <summary>Acts like a virus scanner inside the application: it holds each new file of the folder in the variable
/// SCANNED_FOLDER for a moment, and lets no other program rename or delete it meanwhile.</summary>
internal static class Scanner
{
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan RewindPause = TimeSpan.FromMilliseconds(50);
    private static FileSystemWatcher? _watcher;

    [ModuleInitializer]
    public static void Start()
    {
        if (Environment.GetEnvironmentVariable("SCANNED_FOLDER") is not { } folder)
        {
            return;
        }

        _watcher = new FileSystemWatcher(Directory.CreateDirectory(folder).FullName);
        _watcher.IncludeSubdirectories = true;
        _watcher.NotifyFilter = NotifyFilters.FileName;
        _watcher.Created += static (_, created) => Scan(created.FullPath);
        _watcher.EnableRaisingEvents = true;
        _ = SweepAsync(folder);
    }

    /// <summary>Under Wine, the watcher can miss a new folder with all its files.</summary>
    private static async Task SweepAsync(string folder)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true };
        using var timer = new PeriodicTimer(RewindPause);
        string[] known = [];
        while (await timer.WaitForNextTickAsync())
        {
            var files = Directory.GetFiles(folder, "*", options);
            Array.ForEach([.. files.Except(known)], Scan);
            known = files;
        }
    }

    private static void Scan(string path)
    {
        try
        {
            var file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            new CancellationTokenSource(Hold).Token.Register(file.Dispose);
            Console.WriteLine($"The scanner holds {path}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Console.WriteLine($"The scanner has missed {path}");
        }
    }
}
