/** The rule file for Prometheus. Every host reports the cluster's alerts and shared pools, so those are aggregated. */

const rule = (name: string, severity: string, duration: string, expr: string, summary: string) => ({
  alert: `LimiQuantix${name}`,
  expr,
  for: duration,
  labels: { severity },
  annotations: { summary: summary.replaceAll(/<(\w+)>/g, (_, label) => `{{ $labels.${label} }}`) },
})

export const alertingRules = () => ({
  groups: [
    {
      name: 'limiquantix',
      rules: [
        rule(
          'Alert',
          '{{ $labels.severity }}',
          '0s',
          'max without (instance) (limiquantix_alert_info) == 1',
          '<title>',
        ),
        rule('HostDown', 'critical', '2m', 'up{job="limiquantix"} == 0', '<instance> cannot be scraped'),
        rule('NoTargets', 'critical', '5m', 'absent(up{job="limiquantix"}) == 1', 'No hosts have been discovered'),
        rule('NoQuorum', 'critical', '2m', 'limiquantix_cluster_quorum == 0', '<instance> has no quorum'),
        rule(
          'VmNotRunning',
          'warning',
          '10m',
          'limiquantix_vm_autostart - limiquantix_vm_template - limiquantix_vm_up == 1',
          '<vm> is set to start with its host, but is not running',
        ),
        rule(
          'PoolFillingUp',
          'warning',
          '1h',
          'max without (instance) (predict_linear(limiquantix_pool_used_bytes[6h], 86400) / limiquantix_pool_size_bytes) > 1',
          'Pool <pool> will be full within a day',
        ),
        rule(
          'FileSystemFull',
          'warning',
          '10m',
          'limiquantix_filesystem_available_bytes / limiquantix_filesystem_size_bytes < 0.1',
          '<mountpoint> on <host> has less than 10 % free space',
        ),
        rule(
          'HostPressure',
          'warning',
          '15m',
          'rate(limiquantix_host_pressure_seconds_total{tasks="some"}[5m]) > 0.5',
          'Tasks on <host> are waiting for <resource> more than half of the time',
        ),
        rule(
          'InterfaceErrors',
          'warning',
          '15m',
          'rate(limiquantix_interface_receive_errors_total[5m]) + rate(limiquantix_interface_transmit_errors_total[5m]) > 1',
          '<device> on <host> has more than one error per second',
        ),
      ],
    },
  ],
})
