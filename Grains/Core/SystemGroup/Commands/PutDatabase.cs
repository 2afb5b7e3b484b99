using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Creates or replaces a database's record. The answer has the record's revision, and is new if there was no
/// record.</summary>
public sealed record PutDatabase : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.PutDatabase;

    /// <summary>The record; its revision is ignored.</summary>
    public required Database Database { get; init; }

    /// <summary>The expected revision, or <see cref="SystemCommand.MustNotExist"/>; null for any.</summary>
    public CommandNumber? IfMatch { get; init; }

    internal static PutDatabase Read(ref ByteReader reader) =>
        new() { Database = DatabaseCodec.Read(ref reader)!, IfMatch = reader.OptionalNumber() };

    private protected override void WriteFields(ByteWriter writer)
    {
        DatabaseCodec.Write(writer, Database);
        writer.Optional(IfMatch);
    }

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        var revision = system.Routes.Databases.Of(Database.Name).Revision;
        var isNew = revision == CommandNumber.None;
        if (!Matches(IfMatch, isNew ? null : revision))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, revision);
        }

        if (isNew && system.DatabaseCount >= system.Options.DatabasesMax)
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        system.Put(Database with { Revision = number });
        return new JobAnswer(ErrorCode.None, number) { IsNew = isNew };
    }
}
