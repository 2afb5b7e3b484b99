using Microsoft.EntityFrameworkCore;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.ReleasedApplication;

internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddTimeMachineOutbox(ignoreTextConventions: true);
}
