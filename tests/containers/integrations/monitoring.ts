import { describe, expect, it } from 'vitest'
import { exampleOf } from '../../lib/automation/workspace.ts'
import { until } from '../../lib/wait.ts'
import { lqxVariables, type Workstation } from '../../lib/workstation.ts'
import { soon, type ThreeHosts } from '../../system/three-hosts.ts'

const settingsIn = (home: string) => `cfg_file=${home}/objects.cfg
nagios_user=root
nagios_group=root
check_for_updates=0
enable_notifications=0
check_external_commands=0
retain_state_information=0
use_syslog=0
check_workers=1
service_inter_check_delay_method=n
check_result_path=${home}
temp_path=${home}
${['log_file', 'lock_file', 'status_file', 'temp_file', 'object_cache_file', 'query_socket'].map(key => `${key}=${home}/${key}`).join('\n')}
process_performance_data=1
service_perfdata_file=${home}/results
service_perfdata_file_template=$SERVICEDESC$;$SERVICESTATE$;$SERVICEOUTPUT$;$SERVICEPERFDATA$
`

const service = (name: string, args: string) =>
  `define service {\nuse generic-service\nhost_name production\nservice_description ${name}\ncheck_command check_limiquantix!${args}\n}\n`

const OBJECTS = `define command {\ncommand_name none\ncommand_line /bin/true\n}
define contact {\ncontact_name ops\nhost_notification_commands none\nservice_notification_commands none\n}
define host {\nhost_name production\nmax_check_attempts 1\n}
define service {\nname generic-service\nregister 0\nmax_check_attempts 1\ncheck_interval 1\n}
${service('Strict', 'pools -w 0 -c 0')}${service('Backups', 'backups')}${service('Mistyped', 'vms nothing')}${service('Hosts', 'hosts')}`

export function monitoringStage(hosts: ThreeHosts, user: Workstation): void {
  describe('monitoring', () => {
    it('Nagios gets each status, with performance data', async () => {
      const login = 'LQX_CONFIG=lqx.json lqx login $LQX_URL --fingerprint $LQX_FINGERPRINT <<<$LQX_TOKEN'
      await user.run(login, await lqxVariables(hosts.api, 'viewer'))
      const example = exampleOf('nagios', 'limiquantix.cfg').replace(/\/var\/lib\/nagios4|\/usr\/local/g, user.home)
      user.write('objects.cfg', example + OBJECTS)
      user.write('nagios.cfg', settingsIn(user.home))
      await user.run('"$DEBIAN_TOOLS/usr/sbin/nagios4" --verify-config nagios.cfg')
      const nagios = user.start('exec "$DEBIAN_TOOLS/usr/sbin/nagios4" "$PWD/nagios.cfg"', { LQX_URL: '' })
      const results = async () => (await user.run('sort -u -t";" -k1,1 results')).split('\n')
      try {
        await until('all services are checked', async () => (await results()).length === 5, soon)
      } finally {
        nagios.child.kill()
        await nagios.ended
      }
      expect(await results()).toEqual([
        expect.stringMatching(/^Backups;WARNING;WARNING - No VM is in a backup job;current=0 /),
        expect.stringMatching(/^Hosts;OK;OK - 1 of 1 hosts online;\S+_cpu=[\d.]+% \S+_memory=[\d.]+%$/),
        expect.stringMatching(/^Mistyped;UNKNOWN;.*nothing/),
        expect.stringMatching(/^Storage pools;OK;.*;local=[\d.]+%$/),
        expect.stringMatching(/^Strict;CRITICAL;.*local is [\d.]+% full/),
      ])
    })

    it('a test of a channel fails when its server refuses the message', async () => {
      // The host itself is the server, and its certificate is not trusted.
      await user.run('lqx notification-channel create hook --type slack --no-enabled --url-file - <<<$LQX_URL/hook')
      expect(await user.attempt('lqx notification-channel test hook')).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('The test failed.'),
      })
    })
  })
}
