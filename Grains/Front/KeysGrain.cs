using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Orleans.Concurrency;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using ApiKey = TimeMachine.Core.Catalog.ApiKey;

namespace TimeMachine.Grains.Front;

/// <summary>Generates API keys, and stores them in the system group. Uses <paramref name="time"/> only while the
/// cluster's clock is unknown.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class KeysGrain(ISystemGroup systemGroup, INode node, TimeProvider time) : Grain, IKeysGrain
{
    private const int KeyBytes = 32;
    private const int IdBytes = 8;

    /// <summary>The simulator replaces it with a seeded source.</summary>
    public Func<RequestId> NewRequestId { get; init; } = RequestIds.Draw;

    /// <inheritdoc cref="NewRequestId"/>
    public Func<int, byte[]> NewBytes { get; init; } = RandomNumberGenerator.GetBytes;

    public async Task<ApiKeyReply> CreateAsync(ApiKeySpec key)
    {
        if ((KeyRules.Check(key) ?? Replies.OfFirstStart(systemGroup.FirstStartWait, "key")) is { } error)
        {
            return new ApiKeyReply { Error = error };
        }

        var nowMs = node.ClusterTimeMs ?? time.GetUtcNow().ToUnixTimeMilliseconds();
        var secret = Base64Url.EncodeToString(NewBytes(KeyBytes));
        var record = new ApiKey
        {
            Id = Convert.ToHexStringLower(NewBytes(IdBytes)),
            Name = key.Name,
            Sha256 = SHA256.HashData(Encoding.UTF8.GetBytes(secret)),
            Scopes = [.. key.Scopes],
            CreatedAt = new UnixMs(nowMs),
            ExpiresAt = new UnixMs(key.ExpiresAtMs ?? 0),
        };
        var answer = await systemGroup.AskAsync(new CreateKey
        {
            RequestId = NewRequestId(),
            ApiKey = record,
        });
        if (!answer.IsOk)
        {
            // The other fields were validated above, so InvalidRequest means expired by the cluster's clock.
            return new ApiKeyReply
            {
                Error = answer.Code == ErrorCode.InvalidRequest
                    ? InvalidField.Because("expires_at", "must be in the future")
                    : ErrorOf(answer),
            };
        }

        return new ApiKeyReply { Key = KeyMapper.RecordOf(record), Secret = secret };
    }

    public async Task<ApiKeyReply> GetAsync(string id)
    {
        if (await systemGroup.RoutesAsync() is not { Keys: var keys })
        {
            return new ApiKeyReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        return keys.Find(id ?? "") is { } key
            ? new ApiKeyReply { Key = KeyMapper.RecordOf(key) }
            : new ApiKeyReply { Error = Replies.ErrorOf(ErrorCode.ApiKeyNotFound) };
    }

    public async Task<ApiKeyPage> ListAsync() => await systemGroup.RoutesAsync() is { Keys: var keys }
        ? new ApiKeyPage { Keys = [.. keys.ByName.Values.Select(KeyMapper.RecordOf)] }
        : new ApiKeyPage { Error = Replies.ErrorOf(ErrorCode.Unavailable) };

    public async Task<ApiKeyReply> DeleteAsync(string id)
    {
        if (id is null || Encoding.UTF8.GetByteCount(id) > ApiKeyLimits.IdBytesMax)
        {
            return new ApiKeyReply { Error = Replies.ErrorOf(ErrorCode.ApiKeyNotFound) };
        }

        var answer = await systemGroup.AskAsync(new DeleteKey
        {
            RequestId = NewRequestId(),
            KeyId = id,
        });
        return new ApiKeyReply { Error = Replies.ErrorOf(answer) };
    }

    public async Task<StoredKeys> ReadHashesAsync()
    {
        // With digests, the caller would use a method that older nodes lack.
        var all = await ReadChangedHashesAsync([]);
        return systemGroup.Level < FeatureLevel.KeyChanges ? all with { Digests = [] } : all;
    }

    public async Task<StoredKeys> ReadChangedHashesAsync(ImmutableArray<long> digests) =>
        await systemGroup.RoutesAsync() is { Keys: var keys } && node.ClusterTimeMs is { } nowMs
            ? KeyGroups.FindChanged(keys, digests) with { NowMs = nowMs }
            : new StoredKeys { Error = Replies.ErrorOf(ErrorCode.Unavailable) };

    private ErrorReply? ErrorOf(in JobAnswer answer) =>
        answer.Code == ErrorCode.ApiKeysFull && systemGroup.Level < FeatureLevel.ManyKeys
            ? Replies.ErrorOf(answer.Code) with
            {
                Message = $"Below feature level {FeatureLevel.ManyKeys}, a cluster stores {CreateKey.FewKeysMax} keys. "
                    + "Finish the upgrade, or delete some.",
            }
            : Replies.CatalogErrorOf(answer);
}
