using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Creates an API key, and removes the keys that have expired. The answer has the key's revision.</summary>
public sealed record CreateKey : SystemCommand
{
    /// <summary>The limit of keys for a command without <see cref="AllowsMany"/>.</summary>
    public const int FewKeysMax = 1_000;

    /// <summary>Stands in place of the kind if <see cref="AllowsMany"/> is set.</summary>
    internal const byte TagOfMany = (byte)SystemCommandKind.CreateKey | 0x80;

    public override SystemCommandKind Kind => SystemCommandKind.CreateKey;

    public override FeatureLevel LevelNeeded => FeatureLevel.Floor.With(FeatureLevel.ManyKeys, AllowsMany);

    /// <summary>The key; its revision is ignored.</summary>
    public required ApiKey ApiKey { get; init; }

    /// <summary>Whether <see cref="SystemOptions.KeysMax"/> is the only limit. The leader sets it.</summary>
    public bool AllowsMany { get; init; }

    private protected override byte Tag => AllowsMany ? TagOfMany : base.Tag;

    internal static CreateKey Read(ref ByteReader reader, bool allowsMany) =>
        new() { ApiKey = ApiKeyCodec.Read(ref reader)!, AllowsMany = allowsMany };

    private protected override void WriteFields(ByteWriter writer) => ApiKeyCodec.Write(writer, ApiKey);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (ApiKey.IsExpired(Time))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        // Expired keys stay listed until the next create. They block no name and do not count towards the limit.
        var keys = system.Routes.Keys;
        if (IsValid(keys.ByName.GetValueOrDefault(ApiKey.Name)) || IsValid(keys.Find(ApiKey.Id))
            || IsValid(keys.FindByHash(ApiKey.Sha256.Span)))
        {
            return new JobAnswer(ErrorCode.ApiKeyExists);
        }

        List<ApiKey> expired = [.. keys.ExpiredBy(Time)];
        var countMax = AllowsMany ? system.Options.KeysMax : Math.Min(system.Options.KeysMax, FewKeysMax);
        if (keys.ByName.Count - expired.Count >= countMax)
        {
            return new JobAnswer(ErrorCode.ApiKeysFull);
        }

        expired.ForEach(system.Remove);
        system.Put(ApiKey with { Revision = number });
        return new JobAnswer(ErrorCode.None, number) { IsNew = true };
    }

    private bool IsValid(ApiKey? key) => key is not null && !key.IsExpired(Time);
}
