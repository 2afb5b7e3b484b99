using TimeMachine.Core.Catalog;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.SystemGroup;

/// <summary>Keys of the REST interface are records of the system group.</summary>
public sealed class ApiKeyTests
{
    private static readonly UnixMs Now = new(1_000_000);
    private readonly SystemDesk _desk = new();

    private ApiKeyTable Keys => _desk.Machine.Routes.Keys;

    [Fact]
    public void A_key_is_there_after_a_restart_with_all_its_fields()
    {
        var key = AKey("a") with { ExpiresAt = new UnixMs(2_000_000), CreatedAt = Now };

        var answer = _desk.Apply(Create(key));
        _desk.Restart();

        var read = Keys.Find("id-a")!;
        Assert.True(answer is { IsOk: true, IsNew: true });
        Assert.Equal((answer.Version, answer.Version), (read.Revision, _desk.Machine.Routes.Revision));
        Assert.Equal(key.Sha256.ToArray(), read.Sha256.ToArray());
        Assert.Equal(key.Scopes, read.Scopes);
        Assert.Equal((key.Name, key.CreatedAt, key.ExpiresAt), (read.Name, read.CreatedAt, read.ExpiresAt));
    }

    [Fact]
    public void A_deleted_key_is_gone_and_its_name_is_free()
    {
        _desk.Apply(Create(AKey("a")));

        var deleted = _desk.Apply(Delete("id-a"));
        var revision = _desk.Machine.Routes.Revision;
        _desk.Restart();

        Assert.Equal((ErrorCode.None, revision), (deleted.Code, deleted.Version));
        Assert.Null(Keys.Find("id-a"));
        Assert.Equal(ErrorCode.ApiKeyNotFound, _desk.Apply(Delete("id-a")).Code);
        Assert.True(_desk.Apply(Create(AKey("a") with { Id = "other" })).IsOk);
    }

    [Fact]
    public void A_name_and_an_id_belong_to_one_key()
    {
        _desk.Apply(Create(AKey("a")));

        Assert.Equal(ErrorCode.ApiKeyExists, _desk.Apply(Create(AKey("a") with { Id = "other" })).Code);
        Assert.Equal(ErrorCode.ApiKeyExists, _desk.Apply(Create(AKey("b") with { Id = "id-a" })).Code);
        Assert.Single(Keys.ByName.Values);
    }

    [Fact]
    public void A_repeated_request_creates_one_key()
    {
        var create = Create(AKey("a")) with { RequestId = new RequestId(7) };

        var first = _desk.Apply(create);

        Assert.Equal(first, _desk.Apply(create));
    }

    [Fact]
    public void Keys_are_bounded_and_expired_ones_make_room()
    {
        var desk = new SystemDesk(new SystemOptions { KeysMax = 2 });
        var end = new UnixMs(Now.Value + 1);
        desk.Apply(Create(AKey("a") with { ExpiresAt = end }));
        desk.Apply(Create(AKey("b")));

        var early = desk.Apply(Create(AKey("c")));
        var later = desk.Apply(Create(AKey("a") with { Id = "new" }) with { Time = end });
        desk.Restart();

        Assert.Equal((ErrorCode.ApiKeysFull, ErrorCode.None), (early.Code, later.Code));
        Assert.Equal(["id-b", "new"], desk.Machine.Routes.Keys.ByName.Values.Select(key => key.Id).Order());
    }

    [Fact]
    public void Each_database_can_have_two_keys_but_a_released_command_still_ends_at_a_thousand()
    {
        for (var number = 0; number < 1_000; number++)
        {
            _desk.Apply(Create(AKey($"{number}")));
        }

        var released = _desk.Apply(Create(AKey("a")));
        var newer = _desk.Apply(Create(AKey("a")) with { AllowsMany = true });
        _desk.Restart();

        Assert.Equal((ErrorCode.ApiKeysFull, ErrorCode.None), (released.Code, newer.Code));
        Assert.Equal("a", Keys.FindByHash(AKey("a").Sha256.Span)?.Name);
        Assert.True(_desk.Options.KeysMax >= 2 * _desk.Options.DatabasesMax);
        Assert.True(_desk.Options.RoutesMax >= _desk.Options.DatabasesMax);
    }

    [Fact]
    public void A_key_that_has_expired_is_not_created() =>
        Assert.Equal(ErrorCode.InvalidRequest, _desk.Apply(Create(AKey("a") with { ExpiresAt = Now })).Code);

    private static CreateKey Create(ApiKey key) =>
        new() { ApiKey = key, Time = Now };

    private static DeleteKey Delete(string id) =>
        new() { KeyId = id, Time = Now };

    private static ApiKey AKey(string name) => new()
    {
        Id = "id-" + name,
        Name = name,
        Sha256 = System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(name)),
        Scopes = ["read:*", "write:shop"],
    };
}
