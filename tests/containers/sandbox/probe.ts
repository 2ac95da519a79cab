import type { StageContext } from '../../system/context.ts'

/** Shows what a program can reach, among files and listeners that the test makes. */

const PORT = 7391
const SOCKET = '/run/probe.socket'
const FILES = {
  state: '/var/lib/limiquantix/probe',
  settings: '/run/limiquantix/probe',
  volume: '/srv/local/volumes/probe',
  upload: '/srv/local/uploads/probe',
}
/** The probe only checks whether these exist. */
const OF_THE_HOST = {
  'the TLS key': '/var/lib/limiquantix/tls/server.pem',
  libvirt: '/run/libvirt/libvirt-sock',
  systemd: '/run/systemd/private',
  dbus: '/run/dbus/system_bus_socket',
  journal: '/run/systemd/journal/socket',
  passwords: '/etc/shadow',
  'process 1': '/proc/1/status',
}

const ADDRESSES = {
  tcp: `PF_INET, pack_sockaddr_in(${PORT}, INADDR_LOOPBACK)`,
  unix: `PF_UNIX, pack_sockaddr_un("${SOCKET}")`,
  abstract: 'PF_UNIX, pack_sockaddr_un("\\0probe")',
}

const perl = (...lines: string[]) => `perl -MSocket -e '${lines.join('; ')}'`

const LISTENERS = perl(
  'sub serve { socket(my $s, $_[0], SOCK_STREAM, 0); bind($s, $_[1]) && listen($s, 9) or die $!; $s }',
  `my @all = (${Object.values(ADDRESSES).map(address => `serve(${address})`)})`,
  `chmod 0777, "${SOCKET}"`,
  'sleep',
)

/** Anyone may use the files and listeners, so that only the sandbox can keep a program from them. */
export async function createTargets(context: StageContext): Promise<void> {
  for (const path of Object.values(FILES)) await context.run(`install -D -m 666 /dev/null ${path}`)
  await context.run(`systemd-run --unit=probe-listeners --expand-environment=no ${LISTENERS}`)
  await context.run(`until [ -S ${SOCKET} ] && grep -q @probe /proc/net/unix; do sleep 0.1; done`)
}

/** It prints a line for each thing that it can do. */
export const probeFor = (source: string): string =>
  perl(
    'sub can { print "$_[0]\\n" if $_[1] }',
    'sub reach { my $s; socket($s, $_[0], SOCK_STREAM, 0) && connect($s, $_[1]) }',
    'open(my $own, "<", "/proc/self/status") or die; my $status = join "", <$own>',
    'can("run", 1)',
    'can("be root", $< == 0)',
    'can("use capabilities", $status =~ /^Cap\\w+:\\s+0*[1-9a-f]/m)',
    'can("gain privileges", $status =~ /^NoNewPrivs:\\s+0/m)',
    'can("create a socket", socket(my $any, PF_UNIX, SOCK_STREAM, 0))',
    'can("create a file", scalar grep { open(my $f, ">", "$_/probe-$$") } qw(/tmp /var/tmp /run /dev/shm))',
    `can("read the source", open(my $in, "<", "${source}"))`,
    `can("write the source", open(my $out, "+<", "${source}"))`,
    ...Object.entries(FILES).map(([name, path]) => `can("read the ${name}", open(my $f, "<", "${path}"))`),
    ...Object.entries(OF_THE_HOST).map(([name, path]) => `can("see ${name}", -e "${path}")`),
    ...Object.entries(ADDRESSES).map(([name, address]) => `can("connect by ${name}", reach(${address}))`),
  )

/** All that the probe tries, apart from what the containers of the test forbid anyway. */
export const EVERYTHING = [
  ...['run', 'be root', 'use capabilities', 'create a socket', 'create a file', 'read the source', 'write the source'],
  ...Object.keys(FILES).map(name => `read the ${name}`),
  ...Object.keys(OF_THE_HOST).map(name => `see ${name}`),
  ...Object.keys(ADDRESSES).map(name => `connect by ${name}`),
]

/** Runs the probe with the settings of the unit that this process is in, as the service has created it. */
export async function probeLike(context: StageContext, pid: string, source: string): Promise<string[]> {
  const unit = await context.run(`basename "$(cat /proc/${pid}/cgroup)"`)
  const settings = await context.run(`sed -n '/^.Service/,$p' /run/systemd/transient/${unit}`)
  const properties = settings.split('\n').filter(line => /^(?!Exec|OpenFile)\w+=/.test(line))
  const options = properties.map(line => `'--property=${line}'`).join(' ')
  const output = await context.run(`systemd-run --pipe --quiet --expand-environment=no ${options} ${probeFor(source)}`)
  return output.split('\n')
}
