import { z } from 'zod'

/** The files and sockets through which the service talks to the tunnel of a migration. Only root can reach them. */
export function tunnelFiles(vmId: string) {
  const directory = `/run/limiquantix/tunnels/${vmId}`
  return {
    directory,
    /** Links between the two tunnels. The source's tunnel connects here, and the target's listens. */
    links: { control: `${directory}/control-link`, memory: `${directory}/memory-link` },
    /** Accepts connections while the tunnel runs. On the source, each gets a `Result` at the end. */
    status: `${directory}/status`,
    /** The options of the migration. */
    job: `${directory}/job.json`,
    /** Written before QEMU is asked to switch to post-copy. */
    switched: `${directory}/switched`,
    /** For virsh: the libvirtd of this host, and that of the target host. */
    source: `${directory}/source`,
    control: `${directory}/control`,
  }
}

/** One line of JSON: nothing more can be sent. `error` is that of virsh. */
export const Result = z.object({ error: z.string().optional() })
export type Result = z.infer<typeof Result>
