using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Silo.Tests.Cli.RoundTrip;

/// <summary>Requests that together set every field of every stored thing, beside some that set as few as possible.
/// Values are written as a node shows them, and times are in the year 2090 or later.</summary>
internal static class Samples
{
    public const string Secret = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";
    public const string HeaderValue = "Bearer of the round trip";

    public static List<Sample> For(string recipientUrl) =>
        [.. Databases(), .. Routes(recipientUrl), .. Schedules(), .. Jobs(), .. Lanes(), .. Keys()];

    /// <summary>Returns a worker's report about a job of the route <c>pager</c>. It becomes the job's history.
    /// </summary>
    public static Sample Failure(string lease) => new("settleJobs", "/route/shop/pager/settle", $$"""
        {"worker":"worker-61","jobs":[{"lease":"{{lease}}","outcome":"retry","delay_ms":86400000,
         "error":"card declined","error_type":"PaymentError","error_stack":"at Pay()","progress":62,
         "trace_id":"6363636363636363636363636363636f"}]}
        """);

    private static Sample[] Databases() =>
    [
        new("putDatabase", "/database/plain", """{"routes_max":7}"""),
        new("putDatabase", "/database/shop", """
            {"routes_max":11,"jobs_max":1200,"job_bytes_max":13000000,"claims_max":14,"request_bytes_max":15000000,
             "allow_networks":["127.0.0.0/8"],"finished_retention_ms":160000,"dead_retention_ms":170000,
             "keep_delivered":true}
            """),
    ];

    private static Sample[] Routes(string recipientUrl)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        var authority = certificate.ExportCertificatePem().ReplaceLineEndings("\\n");
        var privateKey = key.ExportPkcs8PrivateKeyPem().ReplaceLineEndings("\\n");
        return
        [
            new("putRoute", "/route/shop/pager", """{"type":"pull","lease_ms":3600000}"""),
            new("putRoute", "/route/shop/work", """{"type":"pull","lease_ms":21000,"concurrency":22}"""),
            new("putRoute", "/route/shop/secure", $$"""
                {"webhook_url":"https://127.0.0.1:9/","authorities":"{{authority}}",
                 "client_certificate":"{{authority}}\n{{privateKey}}"}
                """),
            new("putRoute", "/route/shop/hook", $$"""
                {"id":"hook","type":"REST","webhook_url":"{{recipientUrl}}","mode":"at_most_once","timeout_ms":59000,
                 "attempts_max":24,"retry_for_ms":25000,"backoff_initial_ms":260,"backoff_max_ms":27000,
                 "concurrency":28,"rate_per_s":29,"paused":true,"prefer_new":true,"on_dead":"pager",
                 "hours":{"time_zone":"Asia/Tokyo","closed_dates":["2090-12-25","2090-12-26"],"open":[
                   {"days":["mon","wed"],"from":"09:00","to":"17:30"},{"days":["sun"],"from":"22:00","to":"02:00"}]},
                 "keep_responses":true,"keep_delivered":true,"method":"PUT","secrets":["{{Secret}}"],
                 "headers":[{"name":"Authorization","value":"{{HeaderValue}}"}]}
                """),
        ];
    }

    private static Sample[] Schedules() =>
    [
        new("putSchedule", "/schedule/shop/reports/dates", """
            {"dates":["2090-01-05T09:00:00","2091-01-05T09:00:00"],"route":"work","meta":null}
            """),
        new("putSchedule", "/schedule/shop/reports/every", """
            {"every_ms":3600001,"anchor_at":3786912000123,"start_at":3786912000000,"route":"work","meta":[1.50,"007"]}
            """),
        new("putSchedule", "/schedule/shop/reports/interval", """
            {"interval":2,"unit":"weeks","anchor_local":"2090-01-02T09:00:00","route":"work","meta":"text"}
            """),
        new("putSchedule", "/schedule/shop/reports/cron", """
            {"id":"cron","cron":"0 0 9 ? * 2-6","dialect":"quartz","time_zone":"Europe/Berlin",
             "start_at":3786912000001,"end_at":3886912000002,"count":31,"exclude_dates":["2090-12-24"],
             "tags":{"a":"1","b":"true"},"mode":"at_least_once","expire_after_ms":32000,"missed":"all",
             "missed_window_ms":33000,"pause_with_route":true,"overlap":"wait","jitter_ms":34,"keep_last":35,
             "replace_retries":true,"lane":{"key":"cron","concurrency":1,"gap_ms":37000},
             "alert":{"after_ms":36000,"route":"pager","on_recovery":true},"route":"hook","meta":{"report":"sales"}}
            """),
    ];

    private static Sample[] Jobs() =>
    [
        new("putJob", "/job/shop/orders/plain", """{"trigger_time":3786912000000,"route":"work","meta":null}"""),
        new("putJob", "/job/shop/orders/%7Bcustomer%7Dfull", """
            {"id":"{customer}full","trigger_time":3786912000041,"route":"hook","meta":{"price":1.50},
             "mode":"at_least_once","expire_after_ms":42000,"tags":{"a":"1","b":"true"},
             "lane":{"key":"customer","concurrency":43}}
            """),
        new("putJob", "/job/shop/orders/%7Bpaced%7Dfirst", """
            {"trigger_time":3786912000000,"route":"work","meta":[],"lane":{"key":"paced","gap_ms":44}}
            """),
    ];

    private static Sample[] Lanes() =>
    [
        new("putLane", "/lane/shop/orders/wide", """{"concurrency":47}"""),
        new("putLane", "/lane/shop/orders/slow", """{"gap_ms":72}"""),
    ];

    private static Sample[] Keys() =>
    [
        new("createKey", "/key", """{"name":"plain","scopes":["read:*"]}"""),
        new("createKey", "/key", """{"name":"full","scopes":["write:shop"],"expires_at":3786912000051}"""),
    ];
}
