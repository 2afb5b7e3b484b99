using Microsoft.EntityFrameworkCore;
using TimeMachine.EntityFrameworkCore;

namespace Shop;

public record Order(int Id, string Customer);

public record Shipment(int Order, string Customer);

public class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddTimeMachineOutbox(ignoreTextConventions: true);
}
