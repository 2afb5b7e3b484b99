using Microsoft.EntityFrameworkCore;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Options;

/// <summary>A context that has only the outbox.</summary>
internal sealed class NoteDb(DbContextOptions<NoteDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddTimeMachineOutbox();
}

internal sealed record Note(string Customer);
