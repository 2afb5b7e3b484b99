using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Tests.SystemGroup;

namespace TimeMachine.Core.Tests.Losses;

/// <summary>Routes and databases come back only if the system group may have lost them.</summary>
public sealed class CatalogFillTests
{
    private static readonly FillSource Source = new(new UnixMs(1_000), "");
    private static readonly Route Stored = SystemDesk.ARoute() with { Revision = new(5), Created = new(5) };
    private static readonly FillCatalog OfRoute = new() { Source = Source, Route = Stored };
    private static readonly FillCatalog OfDatabase = new() { Source = Source, Database = new() { Name = "shop" } };
    private readonly SystemDesk _desk = new();

    [Fact]
    public void Without_a_loss_nothing_comes_back()
    {
        Raise();

        Assert.False(_desk.Apply(OfRoute).IsNew);
        Assert.False(_desk.Apply(OfDatabase).IsNew);
        Assert.Equal(0, _desk.Machine.Routes.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_recovery_a_missing_route_comes_back_paused(bool hasSurvivor)
    {
        if (hasSurvivor)
        {
            Raise();
        }

        Recover();
        _desk.Restart();

        Assert.True(_desk.Apply(OfDatabase).IsNew);
        Assert.True(_desk.Apply(OfRoute).IsNew);
        Assert.True(_desk.Machine.FindRoute(Stored.Key)!.IsPaused);
    }

    [Fact]
    public void An_existing_route_stays_as_it_is()
    {
        Recover();
        _desk.Apply(SystemDesk.Put(SystemDesk.ARoute()));
        var before = _desk.Machine.FindRoute(Stored.Key);

        _desk.Apply(OfRoute);

        Assert.Same(before, _desk.Machine.FindRoute(Stored.Key));
    }

    [Fact]
    public void The_stand_in_of_a_repair_is_replaced()
    {
        Recover();
        var standIn = Stored with { Created = Route.CreatedAsStandIn, WebhookUrl = "https://stand-in.example/" };
        _desk.Apply(new RestoreRoute { Route = standIn });

        _desk.Apply(OfRoute);

        var route = _desk.Machine.FindRoute(Stored.Key)!;
        Assert.Equal((Stored.WebhookUrl, Stored.Created, true), (route.WebhookUrl, route.Created, route.IsPaused));
    }

    [Fact]
    public void A_completed_fill_writes_nothing_again()
    {
        Recover();

        var first = _desk.Apply(new FillCatalog { Source = Source, IsEnd = true });
        var second = _desk.Apply(new FillCatalog { Source = Source });

        Assert.Equal((LossState.Open, LossState.Filled), (FillCatalog.StateOf(first), FillCatalog.StateOf(second)));
        Assert.False(_desk.Apply(OfRoute).IsNew);
    }

    private void Recover()
    {
        _desk.Apply(new RestartSystem { Time = new UnixMs(2_000), NumbersFrom = new LogIndex(1L << 30) });
        Raise();
    }

    private void Raise()
    {
        var admission = _desk.Machine.Nodes.NewestAdmission;
        Assert.True(_desk.Apply(new RaiseLevel { Level = FeatureLevel.Floor, NewestAdmission = admission }).IsOk);
    }
}
