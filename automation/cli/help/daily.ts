export interface ShortHelp {
  summary: string
  /** The options that `--help` lists, in order. `true` keeps the option's own text. Without this, it lists all. */
  options?: Record<string, string | true>
  /** What follows the name of the command. */
  examples: string[]
}

/** The help of the commands for daily work. Their other options are behind `--help-all`. */
export const DAILY: Record<string, ShortHelp> = {
  login: {
    summary: 'Log in to a host or cluster, with an API token or a password',
    examples: ['192.0.2.10 --user admin', 'alpha bravo --name prod', 'alpha --ca-file ca.pem <token.txt'],
  },
  check: {
    summary: 'Report health to Nagios, Icinga or Checkmk',
    examples: ['alerts', 'pools --warning 80 --critical 90', 'vms web db', 'backups --checkmk'],
  },
  'vm list': {
    summary: 'List VMs',
    options: {
      name: 'only VMs whose name contains this text',
      power: 'only VMs that are running, off, paused or crashed',
      host: 'only VMs on this host',
      folder: 'only VMs in this folder and its subfolders',
      tag: 'only VMs with this tag (repeatable)',
      columns: true,
      json: true,
    },
    examples: ['--power running --host alpha', '--tag shop --columns name,protections'],
  },
  'vm show': {
    summary: 'Show the settings and status of a VM',
    options: { columns: true, json: true },
    examples: ['web', 'web --columns power,hostName'],
  },
  'vm create': {
    summary: 'Create a VM',
    options: {
      image: 'disk image, cloud image or ISO to boot from',
      cpus: 'number of CPUs (default: 2)',
      memory: 'memory, such as 512M or 8G (default: 2G)',
      disk: 'a disk, such as 40G or 100G,pool=fast (repeatable; 20G with --image)',
      network: 'a network to connect to (repeatable; nat with --image)',
      'guest-type': 'linux, windows or other (default: linux)',
      'ssh-key': 'public SSH key for the user admin (repeatable)',
      'user-data': true,
      host: 'host to run on (default: the least used one)',
      tags: 'tags, separated by commas',
      start: 'start the VM once it is created',
    },
    examples: [
      'web --image debian-13 --ssh-key ~/.ssh/id_ed25519.pub --start',
      'db --image debian-13 --ssh-key db.pub --disk 20G --disk 200G,name=data',
      'node-1 --image flatcar --user-data node.ign --network lan --start',
    ],
  },
  'vm edit': {
    summary: 'Change the settings of a VM',
    options: {
      name: 'rename the VM',
      cpus: 'number of CPUs',
      memory: 'memory, such as 512M or 8G',
      'cdrom-image': 'ISO to insert into the CD drive',
      folder: 'move the VM to this folder',
      autostart: 'start the VM when its host boots (or --no-autostart)',
      template: 'convert the VM to a template (or --no-template)',
      protected: 'prevent its deletion (or --no-protected)',
      unset: true,
    },
    examples: ['web --cpus 4 --memory 8G', 'web db --autostart', 'web --unset cdrom-image'],
  },
  'vm start': { summary: 'Start VMs', examples: ['web db'] },
  'vm shutdown': { summary: 'Shut down the guest OS, and wait until the VM is off', examples: ['web db'] },
  'vm stop': { summary: 'Stop VMs at once, without shutting down the guest OS', examples: ['web'] },
  'vm reboot': { summary: 'Reboot the guest OS', examples: ['web'] },
  'vm console': {
    summary: 'Open the serial or graphical console of a VM',
    options: { graphical: true, viewer: true, listen: true },
    examples: ['web', 'web --graphical', 'web --listen 5901'],
  },
  'vm ip': { summary: 'Print the IP address of a VM', examples: ['web --wait -4', 'web --all'] },
  'vm exec': {
    summary: 'Run a command in a VM, through its guest agent',
    examples: ['web -- df -h', 'web "journalctl -b | tail"'],
  },
  'vm clone': {
    summary: 'Clone a VM or a template',
    options: {
      count: 'number of clones, named NAME-1, NAME-2 and so on',
      linked: 'share the disks of the source instead of copying them',
      snapshot: 'clone this snapshot instead of the current state',
      host: 'host for the clones (default: that of the source)',
      pool: 'pool for their disks (default: that of the source)',
      addresses: 'a static address for each clone, separated by commas, or dhcp',
      start: 'start the clones',
    },
    examples: [
      'debian-base web --start',
      'debian-base test --count 5 --linked',
      'debian-base db --addresses 192.0.2.20/24 --gateways 192.0.2.1',
    ],
  },
  'vm migrate': {
    summary: 'Migrate VMs to another host, live if they are running',
    options: {
      host: 'target host (default: the least used one)',
      pool: 'target pool for disks on local storage',
      'shut-down': 'shut the VM down and start it on the target, instead of migrating live',
      'no-wait': true,
    },
    examples: ['web bravo', 'web db bravo --pool local-bravo', 'web'],
  },
  'vm back-up': {
    summary: 'Back up VMs now; these backups are kept until you delete them',
    options: { 'backup-target': 'where to store the backup (required)', 'no-wait': true },
    examples: ['web db --backup-target nas'],
  },
  'vm import': {
    summary: 'Import a VM from an OVA, a VMware folder or a Proxmox backup',
    options: {
      name: 'name of the new VM (default: its former name)',
      pool: 'pool for its disks (default: local storage)',
      networks: 'the network for each former one, such as "VM Network=lan" (repeatable)',
      url: 'have the host download the archive',
      resume: true,
      start: true,
    },
    examples: ['appliance.ova --start', 'web/ --name shop --pool fast'],
  },
  'vm delete': {
    summary: 'Delete VMs and their disks',
    options: { force: true, 'no-delete-volumes': 'keep the disks as volumes', yes: true },
    examples: ['web', 'test-1 test-2 --force --yes'],
  },
  'vm disk add': {
    summary: 'Add a disk to a VM',
    options: {
      size: 'size of the new disk, such as 100G',
      name: 'a name for the disk, to use in other commands',
      pool: 'where to store it (default: the pool of the first disk)',
      volume: 'attach this volume instead of creating one',
    },
    examples: ['db --size 100G --name data', 'db --volume archive'],
  },
  'vm disk edit': {
    summary: 'Expand, rename or limit a disk',
    options: {
      size: true,
      name: 'rename the disk',
      'limits-iops': 'maximum I/O operations per second',
      'limits-mib-per-second': 'maximum throughput',
    },
    examples: ['db data --size 200G', 'db data --size +50G'],
  },
  'vm snapshot create': {
    summary: 'Take a snapshot of a VM',
    options: { memory: 'include the memory of a running VM', quiesce: true, description: 'a note on the snapshot' },
    examples: ['web before-upgrade --memory'],
  },
  'vm snapshot revert': {
    summary: 'Revert a VM to a snapshot, after saving its current state',
    options: {
      'save-as': 'name of the snapshot that saves the current state',
      'discard-current-state': 'do not save the current state',
      'without-memory': 'restore only the disks and settings',
      yes: true,
    },
    examples: ['web before-upgrade', 'web before-upgrade --save-as failed-upgrade'],
  },
  'image upload': {
    summary: 'Upload an ISO or a disk image',
    examples: ['debian-13.qcow2', 'installer.iso --name windows-2025 --pool nas'],
  },
  'backup restore': {
    summary: 'Restore a backup, as a new VM or in place',
    options: {
      name: 'name of the new VM',
      'replace-vm': 'overwrite this VM instead; it must be off',
      pool: 'pool for the disks (default: their former pools)',
      identity: 'copy or takeover; required for the backup of another installation',
      disconnected: 'disconnect its network adapters (default: those of a copy)',
      start: 'start the VM once it is restored',
      yes: true,
    },
    examples: ['nas BACKUP_ID --name web-restored', 'nas BACKUP_ID --replace-vm web --start'],
  },
  'backup file list': { summary: 'List a folder in the newest backup of a VM', examples: ['web /etc/nginx'] },
  'backup file download': {
    summary: 'Download a file, or a folder as an archive, from the newest backup of a VM',
    examples: ['web /etc/nginx/nginx.conf -o nginx.conf', 'web /var/www --format tar -o www.tar'],
  },
  'host list': { summary: 'List hosts', options: { columns: true, json: true }, examples: ['--columns name,status'] },
  'host enter-maintenance': {
    summary: 'Enter maintenance mode, which migrates the VMs to other hosts',
    options: {
      'copy-disks': 'also migrate running VMs on local storage',
      'max-shutdowns': 'shut down up to this many VMs that cannot migrate',
      'accept-loss': true,
    },
    examples: ['alpha', 'alpha --copy-disks'],
  },
  'host exit-maintenance': {
    summary: 'Exit maintenance mode, start the VMs that it shut down, and migrate the others back',
    options: { 'return-vms': 'migrate the evacuated VMs back' },
    examples: ['alpha', 'alpha --no-return-vms'],
  },
}
