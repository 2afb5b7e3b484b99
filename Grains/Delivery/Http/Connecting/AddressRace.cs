using System.Net;
using System.Net.Sockets;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Connects to the first address of a host that accepts.</summary>
/// <remarks>RFC 8305, "happy eyeballs": address families alternate, the next address is tried after 250 ms or as soon
/// as one fails, and the first connection wins.</remarks>
internal sealed class AddressRace(Func<bool> hasDescriptor, TimeProvider time)
{
    private const int AddressesMax = 16;

    private static readonly TimeSpan Head = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns the socket or the error; never throws. Needs at least one address, preferred first.</summary>
    public async Task<Runner> ConnectAsync(IReadOnlyList<IPAddress> addresses, int port, CancellationToken token)
    {
        var finish = new Finish();
        if (addresses.Count == 1)
        {
            return await RunAsync(addresses[0], port, finish, token).ConfigureAwait(false);
        }

        using var race = CancellationTokenSource.CreateLinkedTokenSource(token);
        var running = new List<Task<Runner>>();
        var waiting = new Queue<IPAddress>(Alternate(addresses).Take(AddressesMax));
        var error = AttemptError.None;
        while (waiting.Count > 0 || running.Count > 0)
        {
            if ((running.Count == 0 || hasDescriptor()) && waiting.TryDequeue(out var address))
            {
                running.Add(RunAsync(address, port, finish, race.Token));
            }

            if (await FirstAsync(running, waiting.Count > 0, race.Token).ConfigureAwait(false) is not { } ended)
            {
                continue;
            }

            running.Remove(ended);
            var runner = await ended.ConfigureAwait(false);
            if (runner.Socket is not null)
            {
                await race.CancelAsync().ConfigureAwait(false);
                return runner;
            }

            error = MoreTelling(error, runner.Error);
        }

        return new Runner(null, addresses[0], error);
    }

    /// <summary>Alternates the address families, starting with the one that the system prefers.</summary>
    internal static IEnumerable<IPAddress> Alternate(IReadOnlyList<IPAddress> addresses)
    {
        var first = addresses.Where(address => address.AddressFamily == addresses[0].AddressFamily).ToList();
        var second = addresses.Where(address => address.AddressFamily != addresses[0].AddressFamily).ToList();
        for (var i = 0; i < Math.Max(first.Count, second.Count); i++)
        {
            foreach (var family in new[] { first, second })
            {
                if (i < family.Count)
                {
                    yield return family[i];
                }
            }
        }
    }

    /// <summary>Returns the first connection attempt that ends; null if it is time to try the next address.</summary>
    private async Task<Task<Runner>?> FirstAsync(List<Task<Runner>> running, bool hasNext, CancellationToken token)
    {
        if (!hasNext)
        {
            return await Task.WhenAny(running).ConfigureAwait(false);
        }

        using var headStart = CancellationTokenSource.CreateLinkedTokenSource(token);
        var delay = Task.Delay(Head, time, headStart.Token);
        var ended = await Task.WhenAny([.. running, delay]).ConfigureAwait(false);
        await headStart.CancelAsync().ConfigureAwait(false);
        return ended as Task<Runner>;
    }

    /// <summary>Connects to one address. Closes the connection if another address has already won.</summary>
    private static async Task<Runner> RunAsync(IPAddress address, int port, Finish finish, CancellationToken token)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(address, port, token).ConfigureAwait(false);
            if (finish.TryCross())
            {
                return new Runner(socket, address, AttemptError.None);
            }

            socket.Dispose();
            return new Runner(null, address, AttemptError.None);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            socket?.Dispose();
            return new Runner(null, address, ErrorOf(error));
        }
    }

    private static AttemptError ErrorOf(Exception error) => (error as SocketException)?.SocketErrorCode switch
    {
        null or SocketError.TimedOut => AttemptError.ConnectTimeout,
        SocketError.ConnectionRefused or SocketError.ConnectionReset => AttemptError.ConnectRefused,
        SocketError.NetworkUnreachable or SocketError.HostUnreachable or SocketError.NetworkDown
            or SocketError.HostDown or SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported
            => AttemptError.ConnectUnreachable,
        _ => AttemptError.Connect,
    };

    /// <summary>Prefers any other error to "unreachable". A machine without IPv6 gets that error for every IPv6
    /// address, whatever the recipient's state.</summary>
    private static AttemptError MoreTelling(AttemptError first, AttemptError second) =>
        first is AttemptError.None or AttemptError.ConnectUnreachable ? second : first;

    /// <summary>The finish line of the race: only the first connection can cross it.</summary>
    private sealed class Finish
    {
        private int _isCrossed;

        public bool TryCross() => Interlocked.Exchange(ref _isCrossed, 1) == 0;
    }

    /// <summary>The result for one address: a connected socket, or else an error.</summary>
    public readonly record struct Runner(Socket? Socket, IPAddress Address, AttemptError Error);
}
