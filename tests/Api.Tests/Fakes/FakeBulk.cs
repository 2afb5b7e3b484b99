using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Fakes;

/// <summary>Knows one finished operation, and changes no job. The tests of operations use a real cluster.</summary>
internal sealed class FakeBulk(string database) : IBulkGrain
{
    public const string Id = "00000000000000000000000000000001";

    private BulkOperation Operation =>
        new() { Id = Id, Database = database, Action = BulkKind.Cancel, Selector = new(), State = BulkStatus.Done };

    public Task<BulkReply> StartAsync(BulkSpec operation, RequestOptions? options = null) => GetAsync(Id);

    public Task<BulkReply> GetAsync(string id) => Task.FromResult(id == Id
        ? new BulkReply { Operation = Operation }
        : new BulkReply { Error = new ErrorReply(ErrorCodes.OperationNotFound, "There is no such operation.") });

    public Task<BulkReply> StopAsync(string id) => GetAsync(id);

    public Task<BulkList> ListAsync() => Task.FromResult(new BulkList { Operations = [Operation] });
}
