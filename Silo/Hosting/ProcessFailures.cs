using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Silo.Hosting;

/// <summary>Watches for two failures outside the node's own tasks. If a thread runs out of memory, .NET aborts without
/// a remedy. If Orleans fails to accept a connection, it accepts none on that port again, but goes on running.
/// </summary>
internal sealed class ProcessFailures
    : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    /// <summary>Orleans' event is not public. A test fails if a new version has other names.</summary>
    private const string Source = "Orleans.Connections";
    private const string AcceptFailed = "AcceptFailed";

    private readonly Action<Exception> _end;
    private readonly IDisposable _sources;
    private IDisposable? _events;

    public ProcessFailures(Action<Exception> end)
    {
        _end = end;
        _sources = DiagnosticListener.AllListeners.Subscribe(this);
        AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == Source)
        {
            _events = value.Subscribe(this, static name => name == AcceptFailed);
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Only a silo has this event.")]
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: AcceptFailed, Value: { } failure })
        {
            var cause = failure.GetType().GetField(nameof(Exception))?.GetValue(failure) as Exception;
            _end(new IOException(
                "An internal port accepts no more connections. Check the node's limit of file descriptors.", cause));
        }
    }

    public void OnError(Exception error) => _end(error);

    public void OnCompleted() => _events = null;

    public void Dispose()
    {
        AppDomain.CurrentDomain.UnhandledException -= OnUnhandled;
        _events?.Dispose();
        _sources.Dispose();
    }

    private void OnUnhandled(object sender, UnhandledExceptionEventArgs unhandled)
    {
        if (unhandled.ExceptionObject is OutOfMemoryException error)
        {
            _end(error);
        }
    }
}
