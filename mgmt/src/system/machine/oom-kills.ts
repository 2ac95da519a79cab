import { readFileSync } from 'node:fs'

/** How many processes the kernel has killed for lack of memory since it booted, also at the limit of a control group. */
export const countOomKills = (): number =>
  Number(/^oom_kill (\d+)/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1] ?? 0)
