using System.Net;
using Microsoft.AspNetCore.Connections;

namespace TimeMachine.Api.Connections;

/// <summary>Keeps inbound connections from taking the last file descriptors. They wait in the port's queue instead.
/// </summary>
/// <remarks>Without a free descriptor, Kestrel and Orleans repeat their accepts without a pause. That starves the
/// thread pool, and .NET aborts because it cannot start another thread. Nor can it load code.</remarks>
public sealed class DescriptorReserve : IConnectionListenerFactory
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private readonly IConnectionListenerFactory _inner;

    private DescriptorReserve(IConnectionListenerFactory inner) => _inner = inner;

    /// <summary>Protects the ports of Kestrel and Orleans, which must have been added.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (ProcessDescriptors.Limit is null)
        {
            return;
        }

        for (var i = 0; i < services.Count; i++)
        {
            var service = services[i];
            if (service.ServiceType == typeof(IConnectionListenerFactory))
            {
                services[i] = ServiceDescriptor.KeyedSingleton<IConnectionListenerFactory>(
                    service.ServiceKey, (provider, _) => new DescriptorReserve(Create(service, provider)));
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await _inner.BindAsync(endpoint, cancellationToken));

    private static IConnectionListenerFactory Create(ServiceDescriptor service, IServiceProvider provider) =>
        (IConnectionListenerFactory)(service.IsKeyedService
            ? service.KeyedImplementationFactory!(provider, service.ServiceKey)
            : ActivatorUtilities.CreateInstance(provider, service.ImplementationType!));

    private sealed class Listener(IConnectionListener inner) : IConnectionListener
    {
        private volatile bool _isUnbound;

        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (!_isUnbound && !FreeDescriptors.AllowInbound())
            {
                await Task.Delay(Pause, cancellationToken);
            }

            return await inner.AcceptAsync(cancellationToken);
        }

        public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            await inner.UnbindAsync(cancellationToken);
            _isUnbound = true;
        }

        public ValueTask DisposeAsync()
        {
            _isUnbound = true;
            return inner.DisposeAsync();
        }
    }
}
