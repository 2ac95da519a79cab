CREATE TABLE audit (
        id INTEGER PRIMARY KEY AUTOINCREMENT, at TEXT NOT NULL, who TEXT NOT NULL, origin TEXT NOT NULL,
        action TEXT NOT NULL, target TEXT NOT NULL, outcome TEXT NOT NULL, status INTEGER NOT NULL,
        request_id TEXT NOT NULL
      , chained INTEGER NOT NULL DEFAULT 0);
CREATE INDEX audit_chained ON audit (chained, id);
CREATE TABLE chain (
        id TEXT PRIMARY KEY, host_id TEXT NOT NULL, stream TEXT NOT NULL, closed INTEGER NOT NULL,
        seq INTEGER NOT NULL, hash TEXT NOT NULL
      ) WITHOUT ROWID;
CREATE TABLE idempotency (
        key TEXT PRIMARY KEY, fingerprint TEXT NOT NULL, created_at INTEGER NOT NULL, status INTEGER,
        location TEXT, body TEXT
      ) WITHOUT ROWID;
CREATE TABLE link (
        id INTEGER PRIMARY KEY, chain TEXT NOT NULL REFERENCES chain (id) ON DELETE CASCADE, seq INTEGER NOT NULL,
        entry TEXT AS (body ->> 'id') STORED, at TEXT AS (body ->> 'at') STORED, kind TEXT AS (body ->> 'kind') STORED,
        status TEXT AS (body ->> 'status') STORED, who TEXT AS (body ->> 'user') STORED,
        detail INTEGER AS (body ->> 'detail') STORED,
        previous TEXT NOT NULL, hash TEXT NOT NULL, body TEXT NOT NULL, UNIQUE (chain, seq)
      );
CREATE INDEX link_entry ON link (entry);
CREATE TABLE link_object (
        object TEXT NOT NULL, link INTEGER NOT NULL REFERENCES link (id) ON DELETE CASCADE, PRIMARY KEY (object, link)
      ) WITHOUT ROWID;
CREATE INDEX link_object_link ON link_object (link);
CREATE INDEX link_time ON link (at, entry, kind, status, detail, who);
CREATE TABLE session (
        token_hash BLOB PRIMARY KEY, username TEXT NOT NULL, role TEXT NOT NULL, created_at INTEGER NOT NULL,
        seen_at INTEGER NOT NULL
      , password_set_at TEXT, address TEXT, user_agent TEXT, ends_at INTEGER, second_factor INTEGER, weak_signature INTEGER) WITHOUT ROWID;
CREATE INDEX session_user ON session (username, seen_at);
CREATE TABLE task (
        id TEXT PRIMARY KEY, status TEXT NOT NULL, created_at INTEGER NOT NULL, body TEXT NOT NULL
      ) WITHOUT ROWID;
CREATE INDEX task_status ON task (status);
CREATE TABLE task_target (
        target TEXT NOT NULL, task TEXT NOT NULL REFERENCES task (id) ON DELETE CASCADE, PRIMARY KEY (target, task)
      ) WITHOUT ROWID;
CREATE INDEX task_target_task ON task_target (task);
CREATE TABLE token_use (token TEXT PRIMARY KEY, used_at INTEGER NOT NULL) WITHOUT ROWID;
