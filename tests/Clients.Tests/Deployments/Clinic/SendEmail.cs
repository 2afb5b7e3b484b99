namespace TimeMachine.Clients.Tests.Deployments.Clinic;

internal sealed record SendEmail;
