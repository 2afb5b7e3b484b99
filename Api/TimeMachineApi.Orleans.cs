using Microsoft.Extensions.DependencyInjection.Extensions;
using TimeMachine.Api.Access;

namespace TimeMachine.Api;

public static partial class TimeMachineApi
{
    /// <summary>Adds the check of Orleans clients' API keys. It needs an <see cref="IKeySource"/>.</summary>
    public static IServiceCollection AddClientKeys(this IServiceCollection services, ApiOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddSingleton(options);
        services.TryAddSingleton<KeyRing>();
        services.TryAddSingleton<IClientKeys>(provider => provider.GetRequiredService<KeyRing>());
        return services;
    }
}
