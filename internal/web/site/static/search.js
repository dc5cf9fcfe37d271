// Search in kscope.index, whose rows are [kind, name, detail, where, about] (see
// search.go). The index is loaded when the search field gets the focus.
{
  const {el} = kscope;
  const perKind = 8; // results shown for each kind
  const kinds = {
    api: 'APIs', message: 'Messages', version: 'Versions', field: 'Fields', error: 'Errors', cause: 'Causes', kip: 'KIPs',
    release: 'Releases', type: 'Types', page: 'Pages', comparison: 'Comparison',
  };

  // flat removes everything but letters and digits, so that ClientId, client_id and
  // "client id" are equal.
  const flat = text => text.toLowerCase().replace(/[^a-z0-9]+/g, '');

  // prepare adds the text that queries are compared with. Names in camel case are
  // split into words. Fields are known by the last part of their path. Numbers may be negative, as error codes are.
  const wordsOf = text => ' ' + (text.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|(?<!\w)-\d+|\d+/g) || []).join(' ').toLowerCase() + ' ';
  const prepare = rows => rows.map(([kind, name, cell, where, about], at) => {
    const detail = typeof cell === 'number' ? rows[cell][2] : cell;
    const text = typeof about === 'number' ? rows[about][4] : about;
    return {
      kind, name, detail, where, about: text, at,
      lower: name.toLowerCase(), flat: flat(kind === 'field' ? name.slice(name.lastIndexOf('.') + 1) : name), path: flat(name), words: wordsOf(name),
      more: wordsOf(`${kind} ${detail}`), flatMore: flat(detail), rest: `${text} ${kscope.causes[where]?.settings ?? ''}`.toLowerCase(),
      others: (/(?:^|, )also (.*)/.exec(detail)?.[1].split(', ') ?? []).map(flat),
      number: /^(?:API key|code) (-?\d+)/.exec(detail)?.[1],
    };
  });

  // rank returns how well a row matches a word, 0 being the best, or NaN if it does
  // not match. A word is its text and the same without punctuation.
  const rank = (row, [word, squeezed]) => {
    const {words, more} = row;
    if (row.lower === word && row.kind !== 'field' || row.others.includes(squeezed)) return 0;
    if (squeezed && row.flat === squeezed) return 1;
    if (squeezed && row.flat.startsWith(squeezed)) return 2;
    if (words.includes(` ${word} `)) return 3;
    if (more.includes(` ${word} `)) return 4;
    if (words.includes(' ' + word)) return 5;
    if (squeezed && (row.path.includes(squeezed) || squeezed.length > 2 && row.flatMore.includes(squeezed))) return 6;
    return row.rest.includes(word) ? 7 : NaN;
  };

  // bonus ranks rows that match a query as a whole before those that only match its
  // words. A number is an error code first, then an API key.
  const bonus = (row, all, squeezed) => {
    if (row.number === all) return row.kind === 'error' ? -9 : -8;
    if (!squeezed) return 0;
    if (row.others.includes(squeezed)) return -3;
    if (row.flat === squeezed) return row.kind === 'field' ? -2 : -3;
    return squeezed.length > 3 && row.flatMore.includes(squeezed) ? -1 : 0;
  };

  // Among equals, short names are first. Fields and versions are last and keep the order
  // of the index: APIs before records, and the newest version first.
  const length = row => row.kind === 'field' || row.kind === 'version' ? 99 : row.name.length;
  const search = (rows, all, words, matches) => {
    const squeezed = flat(all), found = [];
    for (const row of rows) {
      let sum = bonus(row, all, squeezed);
      for (const word of words) sum += matches(row, word);
      if (!Number.isNaN(sum)) found.push({row, sum});
    }
    found.sort((a, b) => a.sum - b.sum || length(a.row) - length(b.row) || a.row.at - b.row.at);
    return found.map(f => f.row);
  };

  // near returns whether two words differ by one letter that is missing, added or
  // wrong, or by two that are swapped.
  const near = (a, b) => {
    if (Math.abs(a.length - b.length) > 1) return false;
    let i = 0;
    while (i < a.length && a[i] === b[i]) i++;
    const same = (x, y) => a.slice(i + x) === b.slice(i + y);
    return same(1, 1) || same(1, 0) || same(0, 1) || a[i] === b[i + 1] && a[i + 1] === b[i] && same(2, 2);
  };

  // guess matches words with one mistake in the name of a row.
  const guess = (row, word) => {
    const exact = rank(row, word), [, squeezed] = word;
    if (!Number.isNaN(exact) || squeezed.length < 4) return exact;
    if (near(row.flat, squeezed)) return 8;
    row.list ??= row.words.split(' ');
    return row.list.some(w => near(w, squeezed)) ? 9 : NaN;
  };

  // comparison returns a row for a query with an API or message and two versions, such
  // as "fetch 12 17", or with two releases. Static pages compare consecutive ones, the
  // engine all others.
  const compared = (name, from, to, where, otherwise) => [{kind: 'comparison', name: `${name} → ${to}`, detail: 'what changed',
    where: where || ('engine' in document.documentElement.dataset ? `diff#from=${from}` : otherwise)}];
  const comparison = (rows, query) => {
    const releases = /^\D*(\d+\.\d+)\W+\D*(\d+\.\d+)$/.exec(query.trim());
    if (releases) {
      const all = rows.filter(r => r.kind === 'release').map(r => r.name.slice('Kafka '.length)); // the newest first
      const [to, from] = releases.slice(1).map(r => all.indexOf(r)).sort((a, b) => a - b);
      if (to < 0 || to === from) return [];
      return compared(`Kafka ${all[from]}`, `${all[from]}&to=${all[to]}`, all[to], from === to + 1 && `releases/${all[to]}`, 'releases');
    }
    const [, name, a, b] = /^(.*?[a-z])\W*v?(\d+)\W+(?:(?:to|and|vs)\W+)?(?:\1\W*)?v?(\d+)$/i.exec(query.trim()) || [];
    const of = name && rows.find(r => (r.kind === 'api' || r.kind === 'message') && r.flat === flat(name));
    if (!of || a === b) return [];
    const [from, to] = [+a, +b].sort((x, y) => x - y), subject = of.where.replace(/#.*/, '');
    if (![from, to].every(v => rows.some(r => r.kind === 'version' && r.name === `${subject} v${v}`))) return [];
    return compared(`${subject} v${from}`, `${subject}@${from}&to=${subject}@${to}`, `v${to}`, to === from + 1 && `${subject}/${to}/diff.html`, `${subject}#versions`);
  };

  /**
   * causesOf returns the causes with a phrase that is in a line of a log, the most specific first.
   * @param {{where: string}[]} rows
   * @param {string} line
   */
  const causesOf = (rows, line) => {
    const found = [];
    for (const row of rows) {
      const matches = (kscope.causes[row.where]?.lines ?? []).map(([level, pattern]) => [level, new RegExp(pattern, 'i').exec(line)?.[0].length ?? 0]);
      const [best] = matches.filter(([, size]) => size > 0).sort((a, b) => b[0] - a[0] || b[1] - a[1]);
      if (best) found.push({row, best});
    }
    return found.sort((a, b) => b.best[0] - a.best[0] || b.best[1] - a.best[1]).map(f => f.row);
  };

  // find returns the rows that match all words of a query, best first, and the causes that it
  // shows as a line of a log. If there are none, words may have a mistake.
  const find = (rows, query) => {
    let all = query.trim().toLowerCase();
    if (/^0x[0-9a-f]{1,4}$/.test(all)) all = String(new Int16Array([+all])[0]); // a code or key copied from bytes
    const words = all.split(/\s+/).filter(Boolean).map(word => [word, flat(word)]);
    if (!words.length) return [];
    const named = search(rows, all, words, rank), causes = causesOf(rows, all);
    const found = [...new Set([...comparison(rows, query), ...words.length > 2 ? causes : [], ...named, ...causes])];
    return found.length ? found : search(rows, all, words, guess);
  };

  let prepared;
  const index = () => prepared ??= Promise.all([kscope.load('search.js'), kscope.load('causes.js')]).then(() => prepare(kscope.index), error => {
    prepared = undefined;
    throw error;
  });
  const address = ({where}) => {
    const [, folder, fragment] = /^([^#]*)(.*)$/.exec(where);
    return `${kscope.root}${folder.endsWith('.html') ? folder : (folder ? folder + '/' : '') + 'index.html'}${fragment}`;
  };

  // The field is a combobox: it keeps the focus, and aria-activedescendant is the
  // selected option.
  const hits = el('div', {id: 'k-hits', role: 'listbox', 'aria-label': 'Results', hidden: true});
  const input = el('input', {
    type: 'search', role: 'combobox', 'aria-label': 'Search', 'aria-autocomplete': 'list', 'aria-controls': 'k-hits',
    'aria-expanded': 'false', placeholder: 'Search  /', autocomplete: 'off', spellcheck: 'false',
  });
  const count = el('p', {class: 'k-count', role: 'status'});
  const options = () => [...hits.querySelectorAll('[role=option]')];

  const option = (row, i) => el('a', {id: `k-hit-${i}`, role: 'option', href: address(row), tabindex: -1, 'aria-selected': 'false'},
    el('b', {}, row.name), ' ', el('span', {class: 'k-detail'}, row.detail), row.about && el('span', {class: 'k-about'}, row.about));

  const draw = rows => {
    const groups = new Map();
    for (const row of rows) {
      const group = groups.get(row.kind) || groups.set(row.kind, []).get(row.kind);
      if (group.length < perKind) group.push(row);
    }
    let i = 0;
    const nothing = el('p', {'aria-hidden': 'true'}, 'nothing found'); // screen readers get it from count
    hits.replaceChildren(...groups.size ? [] : [nothing], ...[...groups].map(([kind, group]) => el('div', {role: 'group', 'aria-label': kinds[kind] || kind},
      el('p', {'aria-hidden': 'true'}, kinds[kind] || kind), ...group.map(row => option(row, i++)))));
    open(input.value.trim() !== '');
    choose(0);
    count.textContent = input.value.trim() === '' ? '' : rows.length ? `${rows.length} found` : 'nothing found';
  };

  const open = yes => {
    hits.hidden = !yes || !hits.firstChild;
    input.setAttribute('aria-expanded', String(!hits.hidden));
    if (hits.hidden) input.removeAttribute('aria-activedescendant');
  };
  const chosen = () => hits.querySelector('[aria-selected=true]');
  const choose = i => {
    const all = options();
    chosen()?.setAttribute('aria-selected', 'false');
    const next = all[(i + all.length) % all.length];
    if (!next || hits.hidden) return;
    next.setAttribute('aria-selected', 'true');
    input.setAttribute('aria-activedescendant', next.id);
    next.scrollIntoView({block: 'nearest'});
  };

  const update = async () => {
    try {
      const rows = await index();
      draw(find(rows, input.value));
    } catch (error) {
      kscope.notify(error.message);
    }
  };
  // go opens the selected result. It searches first if the index was not loaded
  // when the query was typed.
  const go = async () => {
    if (hits.hidden) await update();
    chosen()?.click();
  };
  const onKey = e => {
    const at = options().indexOf(chosen());
    const does = {
      ArrowDown: () => hits.hidden ? update() : choose(at + 1),
      ArrowUp: () => choose(at - 1),
      Enter: go,
      Escape: () => {
        if (hits.hidden) input.value = '';
        open(false);
        count.textContent = '';
      },
    }[e.key];
    if (!does) return;
    e.preventDefault();
    does();
  };
  input.addEventListener('focus', () => index().catch(() => {})); // update reports the error
  input.addEventListener('input', update);
  input.addEventListener('keydown', onKey);
  hits.addEventListener('mousedown', e => e.preventDefault()); // keeps the focus in the field
  hits.addEventListener('click', () => open(false)); // the result may be on this page

  kscope.pressed['/'] = () => {
    input.focus();
    input.select();
  };
  kscope.keys.unshift(['/', 'search; arrows select a result, Enter opens it']);
  kscope.search = {find, index, causesOf};

  document.addEventListener('DOMContentLoaded', () => {
    const field = el('div', {class: 'x k-search', role: 'search'}, input, hits, count);
    field.addEventListener('focusout', e => field.contains(e.relatedTarget) || open(false));
    document.querySelector('header.top:has(>nav)')?.append(field);
  });
}
