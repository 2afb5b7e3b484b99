using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Deletes the record of a database that has no routes. It also succeeds if there is no record. The answer has
/// the revision of the table without it.</summary>
public sealed record DeleteDatabase : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.DeleteDatabase;

    public required string Name { get; init; }

    /// <summary>The expected revision; null for any.</summary>
    public CommandNumber? IfMatch { get; init; }

    internal static DeleteDatabase Read(ref ByteReader reader) => new()
    {
        Name = System.Text.Encoding.UTF8.GetString(reader.Bytes(DatabaseLimits.NameBytesMax)),
        IfMatch = reader.OptionalNumber(),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Name(Name);
        writer.Optional(IfMatch);
    }

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        var record = system.Routes.Databases.Find(Name);
        if (!Matches(IfMatch, record?.Revision))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, record?.Revision ?? CommandNumber.None);
        }

        // Without the record, a route would lose its limits, such as the networks that it may reach.
        if (system.Routes.Databases.RoutesOf(Name) > 0)
        {
            return new JobAnswer(ErrorCode.DatabaseInUse);
        }

        if (record is not null)
        {
            system.Remove(record);
            system.Routes.Advance(number);
        }

        return new JobAnswer(ErrorCode.None, system.Routes.Revision);
    }
}
