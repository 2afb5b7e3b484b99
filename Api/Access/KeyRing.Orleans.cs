using Microsoft.Extensions.Primitives;

namespace TimeMachine.Api.Access;

/// <content>The keys of Orleans clients.</content>
internal sealed partial class KeyRing : IClientKeys
{
    public async ValueTask<ClientKey> FindClientAsync(string? key) =>
        new(await FindAsync(key is null ? StringValues.Empty : new StringValues(Scheme + key)));
}
