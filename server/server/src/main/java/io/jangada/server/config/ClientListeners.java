package io.jangada.server.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The addresses at which a server listens for clients.
 *
 * @param clientUrls the addresses for gRPC; also for HTTP if {@code httpUrls} is empty
 * @param httpUrls the addresses for HTTP without gRPC
 * @param metricsUrls the addresses for only metrics and health checks
 * @param maxStreams the number of calls that one HTTP/2 connection can have at the same time
 * @param jsonApi whether the addresses for HTTP serve the JSON API
 */
public record ClientListeners(
        List<HttpUrl> clientUrls, List<HttpUrl> httpUrls, List<HttpUrl> metricsUrls, int maxStreams, boolean jsonApi) {
    /** The default and the highest value of {@link #maxStreams}. */
    public static final int MAX_STREAMS = 20_000;

    /** Returns the addresses by their settings, starting with the client URLs. */
    public Map<Setting, List<HttpUrl>> bySetting() {
        Map<Setting, List<HttpUrl>> urls = new LinkedHashMap<>();
        urls.put(Setting.LISTEN_CLIENT_URLS, clientUrls);
        urls.put(Setting.LISTEN_CLIENT_HTTP_URLS, httpUrls);
        urls.put(Setting.LISTEN_METRICS_URLS, metricsUrls);
        return urls;
    }

    /** Returns all addresses. */
    public List<HttpUrl> all() {
        return bySetting().values().stream().flatMap(List::stream).toList();
    }

    /** Returns these listeners with this port in the first client URL that has a port, if its port is 0. */
    public ClientListeners withChosenPort(int port) {
        List<HttpUrl> urls = new ArrayList<>(clientUrls);
        clientUrls.stream()
                .filter(url -> !url.isSocket())
                .findFirst()
                .filter(url -> url.port() == 0)
                .ifPresent(url -> urls.set(urls.indexOf(url), new HttpUrl(url.secure(), url.host(), port)));
        return new ClientListeners(List.copyOf(urls), httpUrls, metricsUrls, maxStreams, jsonApi);
    }
}
