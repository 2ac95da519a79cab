/** `limiquantixd guard`: a bundle of its own, so that the process loads nothing of the service. */
import { uptime } from 'node:os'
import { etcdClient } from '../../../system/etcd/client.ts'
import { qemuProcesses } from '../../../system/libvirt/qemu-processes.ts'
import { openWatchdogs, resetNow } from '../../../system/machine/watchdog.ts'
import { residentUnit } from '../../../system/systemd/resident-unit.ts'
import { TIMES } from '../failover.rules.ts'
import { guardFiles } from './guard.files.ts'
import { createGuard, type GuardLog } from './guard.ts'
import { etcdLink } from './link.etcd.ts'

/** The journal is synced to the disk at once for a critical message. */
const PRIORITIES = { critical: 2, error: 3, warning: 4, info: 6 }
const log: GuardLog = (level, message) => void process.stdout.write(`<${PRIORITIES[level]}>${message}\n`)

const unit = residentUnit()
if (!unit.lockCode()) log('warning', 'the code of the guard cannot be locked in memory')
const files = guardFiles('/run/limiquantix')
const watchdog = openWatchdogs(unit.descriptors, process.env.SYS_CLASS_WATCHDOG)
const guard = createGuard({
  host: {
    ...qemuProcesses(),
    now: () => Math.round(uptime() * 1000),
    watchdog,
    reset: () => resetNow(process.env.SYSRQ_TRIGGER),
  },
  mailbox: {
    order: files.order.read,
    heartbeat: files.heartbeat.read,
    state: () => files.state.read() ?? {},
    save: files.state.write,
  },
  link: etcdLink(etcdClient(files.tls), files.access.read),
  times: TIMES,
  log,
})

process.on('SIGTERM', () => {
  if (guard.isNeeded()) log('warning', 'protected VMs are running: the watchdog stays armed until the guard is back')
  else watchdog.disarm()
  process.exit(0)
})
setInterval(() => unit.notify('WATCHDOG=1'), 1_000)
unit.notify('READY=1')
void guard.run(new AbortController().signal)
