namespace TimeMachine.Api.Endpoints;

/// <summary>The operation accepts If-Match and If-None-Match. Other changes refuse these headers.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class TakesVersionAttribute : Attribute;
