using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Deletes an API key. The answer has the revision of the table without it.</summary>
public sealed record DeleteKey : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.DeleteKey;

    public required string KeyId { get; init; }

    internal static DeleteKey Read(ref ByteReader reader) =>
        new() { KeyId = System.Text.Encoding.UTF8.GetString(reader.Bytes(ApiKeyLimits.IdBytesMax)) };

    private protected override void WriteFields(ByteWriter writer) => writer.Name(KeyId);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (system.Routes.Keys.Find(KeyId) is not { } key)
        {
            return new JobAnswer(ErrorCode.ApiKeyNotFound);
        }

        system.Remove(key);
        system.Routes.Advance(number);
        return new JobAnswer(ErrorCode.None, number);
    }
}
