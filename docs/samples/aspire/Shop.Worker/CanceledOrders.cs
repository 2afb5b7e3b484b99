using System.Collections.Concurrent;

namespace Shop.Worker;

/// <summary>Stands for the shop's database. A job may run twice, so adding an order again changes nothing.</summary>
public sealed class CanceledOrders
{
    private readonly ConcurrentDictionary<int, bool> _orders = new();

    public IEnumerable<int> All => _orders.Keys;

    public void Add(int order) => _orders[order] = true;
}
