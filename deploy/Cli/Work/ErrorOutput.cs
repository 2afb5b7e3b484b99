using System.Text;

namespace TimeMachine.Cli.Work;

/// <summary>Copies a command's standard error to ours, and keeps its end.</summary>
internal sealed class ErrorOutput
{
    private const int TailCharsMax = 2_048;
    private const int BufferChars = 4_096;

    private readonly StringBuilder _tail = new();
    private readonly Task _copying;

    public ErrorOutput(StreamReader errors, WorkLog log) => _copying = CopyAsync(errors, log);

    public string Tail
    {
        get
        {
            lock (_tail)
            {
                return _tail.ToString();
            }
        }
    }

    /// <summary>Waits until all processes have closed it. It just returns at the limit, or if it is canceled.</summary>
    public async Task WaitForEndAsync(TimeSpan limit, CancellationToken token) =>
        await _copying.WaitAsync(limit, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task CopyAsync(StreamReader errors, WorkLog log)
    {
        // A command that floods its output must not keep the caller from watching it.
        await Task.Yield();
        using var reader = errors;
        var buffer = new char[BufferChars];
        var startsLine = true;
        for (int count; (count = await reader.ReadAsync(buffer)) > 0;)
        {
            lock (_tail)
            {
                _tail.Append(buffer, 0, count).Remove(0, Math.Max(0, _tail.Length - TailCharsMax));
            }

            log.Pass(new string(buffer, 0, count), startsLine);
            startsLine = buffer[count - 1] == '\n';
        }
    }
}
