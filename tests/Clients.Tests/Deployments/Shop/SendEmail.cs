namespace TimeMachine.Clients.Tests.Deployments.Shop;

internal sealed record SendEmail;
