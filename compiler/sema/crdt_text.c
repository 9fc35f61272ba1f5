/* The templates of the source that is derived from `@crdt`. They may contain:

     $N  the gene's name                       $f  the field's name
     $G  the gene's type, as in `Box<T>`       $T  its type; for an OR-set, that of its elements
     $P  its type parameters, with bounds      $v  its visibility
     $V  its visibility                        $L, $H  the least and greatest value of a counter
     $M  the name of its module                $S  the counter in `value`, as an Int64
                                               $p  `@personal`, if the field has it */
#include "sema/crdt.h"

#include <string.h>

/* The parts of the derived source that are written once for each field. */
typedef enum Part {
    PART_STATE,   /* the field of the replica */
    PART_UPDATES, /* its methods */
    PART_ASSIGN,  /* the field of the delta that `assign` returns */
    PART_MERGE,
    PART_READ,         /* the field of the result of `to_value` */
    PART_CHOICE,       /* a field of `GMergeChoices`: how two replicas came by their values */
    PART_FIXED,        /* a field in which a replica cannot differ from its ancestor */
    PART_PRECONDITION, /* a condition on `value` that is not among the gene's constraints */
    PART_DIVERGE,      /* statements that make the replicas `a` and `b` match the choice */
    PART_RANGE,        /* a field of `GMergeCounters`, whose constraint is the range of a counter */
    PART_COUNT_MODEL,  /* its value after the merge */
    PART_MODEL,        /* the value of the field after the merge */
    PART_SHOW,         /* the field in a counterexample */
    PART_COUNT
} Part;

typedef struct Templates {
    const char *methods[2]; /* the prefixes of the names in PART_UPDATES */
    const char *parts[PART_COUNT];
} Templates;

#define MERGE "        this.$f.merge(other.$f)\n"
#define READ_PRESENT "            $f: crdt.present(this.$f.get(), \"$M.$N\", \"$f\")?,\n"
#define SHOW(getter) "            \"$f: \" + crdt.json(replica.$f." getter "),\n"
#define REGISTER(type)                                                                        \
    {                                                                                         \
        {"set_"},                                                                             \
        {                                                                                     \
            [PART_STATE] = "    $p$vhas $f: crdt." type "<$T> = crdt." type " {}\n",          \
            [PART_UPDATES] =                                                                  \
                "\n    /// Replaces `$f` and returns the delta.\n"                            \
                "    $vfun set_$f(value: $T, replica: String, time: hybrid_clock.HybridTime)" \
                " -> Self {\n"                                                                \
                "        $NReplica { $f: this.$f.set(value, replica, time) }\n    }\n",       \
            [PART_ASSIGN] = "            $f: this.$f.assign(value.$f, replica, time),\n",     \
            [PART_MERGE] = MERGE, [PART_READ] = READ_PRESENT,                                 \
            [PART_SHOW] = SHOW("get().unwrap()"), [PART_CHOICE] = "    has $f: Bool\n",       \
            [PART_DIVERGE] = "        if choices.$f { a.set_$f(left.$f, \"left\", last) }\n"  \
                             "        else { b.set_$f(right.$f, \"right\", last) }\n",        \
            [PART_MODEL] = "            $f: if choices.$f { left.$f } else { right.$f },\n",  \
        }                                                                                     \
    }

static const Templates templates[CRDT_UNKNOWN] = {
    [CRDT_LWW] = REGISTER("LwwRegister"),
    [CRDT_MV_REGISTER] = REGISTER("MvRegister"),
    [CRDT_IMMUTABLE].parts =
        {
            [PART_STATE] = "    $p$vhas $f: crdt.WriteOnce<$T> = crdt.WriteOnce {}\n",
            [PART_ASSIGN] = "            $f: this.$f.set(value.$f),\n",
            [PART_MERGE] = MERGE,
            [PART_READ] = READ_PRESENT,
            [PART_SHOW] = SHOW("get().unwrap()"),
            [PART_FIXED] = ", $f: ancestor.$f",
            [PART_MODEL] = "            $f: ancestor.$f,\n",
        },
    [CRDT_OR_SET].methods = {"add_", "remove_"},
    [CRDT_OR_SET].parts =
        {
            [PART_STATE] = "    $p$vhas $f: crdt.OrSet<$T> = crdt.OrSet {}\n",
            [PART_UPDATES] =
                "\n    /// Adds an element to `$f` and returns the delta.\n"
                "    $vfun add_$f(element: $T, replica: String) -> Self {\n"
                "        $NReplica { $f: this.$f.add(element, replica) }\n    }\n"
                "\n    /// Removes an element from `$f` and returns the delta. A concurrent"
                " addition wins.\n"
                "    $vfun remove_$f(element: $T) -> Self {\n"
                "        $NReplica { $f: this.$f.remove(element) }\n    }\n",
            [PART_ASSIGN] = "            $f: this.$f.assign(value.$f, replica),\n",
            [PART_MERGE] = MERGE,
            [PART_READ] = "            $f: this.$f.to_set(),\n",
            [PART_SHOW] = SHOW("to_set()"),
            [PART_CHOICE] = "    has $f: Set<$T>\n",
            [PART_DIVERGE] =
                "        for x in choices.$f.intersection(left.$f) { a.add_$f(x, \"left\") }\n"
                "        for x in choices.$f.intersection(right.$f) { b.add_$f(x, \"right\") }\n",
            [PART_MODEL] =
                "            $f: crdt.merged_set(ancestor.$f, left.$f, right.$f, choices.$f),\n",
        },
    [CRDT_PN_COUNTER].methods = {"increment_", "decrement_"},
    [CRDT_PN_COUNTER].parts =
        {
            [PART_STATE] = "    $p$vhas $f: crdt.PnCounter = crdt.PnCounter {}\n",
            [PART_UPDATES] =
                "\n    /// Adds `amount` to `$f` and returns the delta.\n"
                "    $vfun increment_$f(amount: UInt64, replica: String) -> Self {\n"
                "        $NReplica { $f: this.$f.increment(amount, replica) }\n    }\n"
                "\n    /// Subtracts `amount` from `$f` and returns the delta.\n"
                "    $vfun decrement_$f(amount: UInt64, replica: String) -> Self {\n"
                "        $NReplica { $f: this.$f.decrement(amount, replica) }\n    }\n",
            [PART_ASSIGN] = "            $f: this.$f.assign($S, replica),\n",
            [PART_MERGE] = MERGE,
            [PART_READ] = "            $f: crdt.in_range(this.$f.value(), $L, $H,"
                          " \"$M.$N\", \"$f\")? as $T,\n",
            [PART_SHOW] = SHOW("value()"),
            [PART_PRECONDITION] = " and $S as $T == value.$f and $S >= $L and $S <= $H",
            [PART_RANGE] = "    has $f: Int64\n"
                           "    constraint $f_in_range { this.$f >= $L and this.$f <= $H }\n",
            [PART_COUNT_MODEL] = "            $f: crdt.merged_count(ancestor.$f as Int64,"
                                 " left.$f as Int64, right.$f as Int64),\n",
            [PART_MODEL] = "            $f: counters.$f as $T,\n",
        },
};

/* Records that the text from here on stands for the source at `origin`. */
static void mark(CrdtText *to, Span origin)
{
    vec_push(to->out.arena, &to->origins, ((SourceOrigin){(uint32_t)to->out.len, origin}));
}

static void put_gene_variable(Out *o, const CrdtGene *g, char name)
{
    const Decl *d = g->decl;
    switch (name) {
    case 'N': out_str(o, d->name.sym->text); break;
    case 'M': out_str(o, g->module); break;
    case 'G': out_str(o, g->type); break;
    case 'P': out_str(o, g->params); break;
    default: out_str(o, d->is_pub ? "pub " : d->is_private ? "private " : "");
    }
}

static void put_variable(Out *o, const CrdtGene *g, const CrdtField *f, char name)
{
    switch (name) {
    case 'f': out_str(o, f->decl->name.sym->text); break;
    case 'T': out_str(o, f->type); break;
    case 'v': out_str(o, f->decl->is_private ? "private " : ""); break;
    case 'p':
        out_str(o, sema_has_attribute(&f->decl->attrs, "personal") ? "@personal " : "");
        break;
    case 'L': out_i64(o, f->least); break;
    case 'H': out_i64(o, f->most); break;
    case 'S':
        out_printf(o,
                   f->is_uint64 ? "(value.%s.min(9223372036854775807) as Int64)"
                                : "(value.%s as Int64)",
                   f->decl->name.sym->text);
        break;
    default: put_gene_variable(o, g, name);
    }
}

static void put_field(CrdtText *to, const CrdtGene *g, const CrdtField *f, const char *template)
{
    mark(to, f->decl->name.span);
    for (const char *c = template; *c; c++) {
        if (*c == '$')
            put_variable(&to->out, g, f, *++c);
        else
            out_char(&to->out, *c);
    }
}

static void put_gene(CrdtText *to, const CrdtGene *g, const char *template)
{
    mark(to, g->decl->name.span);
    for (const char *c = template; *c; c++) {
        if (*c == '$')
            put_gene_variable(&to->out, g, *++c);
        else
            out_char(&to->out, *c);
    }
}

/* Writes `before`, then one part of each field. */
static void put(CrdtText *to, const CrdtGene *g, const char *before, Part part)
{
    put_gene(to, g, before);
    for (uint32_t i = 0; i < g->fields.len; i++) {
        const CrdtField *f = &g->fields.data[i];
        if (templates[f->strategy].parts[part])
            put_field(to, g, f, templates[f->strategy].parts[part]);
    }
}

bool crdt_is_method(const CrdtGene *g, const char *name)
{
    for (uint32_t i = 0; i < g->fields.len; i++) {
        const CrdtField *f = &g->fields.data[i];
        for (int k = 0; k < 2; k++) {
            const char *prefix = templates[f->strategy].methods[k];
            if (prefix && strncmp(name, prefix, strlen(prefix)) == 0 &&
                strcmp(name + strlen(prefix), f->decl->name.sym->text) == 0)
                return true;
        }
    }
    return strcmp(name, "merge") == 0 || strcmp(name, "assign") == 0 ||
           strcmp(name, "to_value") == 0;
}

void crdt_write_replica(CrdtText *to, const CrdtGene *g)
{
    if (!to->out.len)
        put_gene(to, g, "use crdt\nuse hybrid_clock\n");
    put(to, g,
        "\n/// The replicated state of `$N`, derived from its `@crdt` attributes. A delta has the"
        " same type.\n"
        "/// `default()` is the state of a replica that has received nothing.\n"
        "$Vgene $NReplica$P {\n",
        PART_STATE);
    put(to, g,
        "\n    /// Creates the object. Call this at one replica, and send the result to the"
        " others.\n"
        "    provides from_value(value: $G, replica: String, time: hybrid_clock.HybridTime)"
        " -> Self {\n"
        "        let created: Self = $NReplica {}\n"
        "        created.assign(value, replica, time)\n"
        "        created\n    }\n",
        PART_UPDATES);
    put(to, g,
        "\n    /// Updates the fields that differ from `value`, except immutable ones, and returns"
        " the delta.\n"
        "    fun assign(value: $G, replica: String, time: hybrid_clock.HybridTime) -> Self {\n"
        "        $NReplica {\n",
        PART_ASSIGN);
    put(to, g,
        "        }\n    }\n"
        "\n    /// Adds a delta or the state of another replica, in any order and any number of"
        " times.\n"
        "    fun merge(other: Self) {\n",
        PART_MERGE);
    put(to, g,
        "    }\n"
        "\n    /// The current value. Fails if a field has not arrived yet, or a constraint"
        " does not hold.\n"
        "    fun to_value() -> Result<$G, List<prelude.Violation>> {\n"
        "        try $N {\n",
        PART_READ);
    put_gene(to, g, "        }\n    }\n}\n");
}

/* ---- checks -------------------------------------------------------------------------------- */

/* The checks generate values of the gene, not states of the replica, because most pairs of states
   cannot coexist. Two replicas start from `ancestor`, and are updated to `left` and `right`.
   `choices` says which of them wrote each register last, and which elements they added again. */
#define SCENARIO "ancestor: $N, left: $N, right: $N, choices: $NMergeChoices"
#define ARGUMENTS "ancestor, left, right, choices"

static void write_scenario(CrdtText *to, const CrdtGene *g)
{
    put(to, g, "\nprivate gene $NMergeChoices {\n", PART_CHOICE);
    put(to, g, "}\n\nprivate gene $NMergeCounters {\n", PART_RANGE);
    put(to, g,
        "}\n\n#[export]\npub gene $NMergeCheck {\n"
        "    private provides can_hold(ancestor: $N, value: $N) -> Bool {\n"
        "        (try $N { ...value",
        PART_FIXED);
    put(to, g, " }).is_ok()", PART_PRECONDITION);
    put(to, g,
        "\n    }\n"
        "    private provides is_possible(ancestor: $N, left: $N, right: $N) -> Bool {\n"
        "        Self::can_hold(ancestor, ancestor) and Self::can_hold(ancestor, left) and\n"
        "            Self::can_hold(ancestor, right)\n    }\n"
        "    private provides diverge(" SCENARIO ") -> ($NReplica, $NReplica) {\n"
        "        let first = hybrid_clock.HybridTime {}\n"
        "        let last = hybrid_clock.HybridTime { counter: 9 }\n"
        "        let a = $NReplica::from_value(ancestor, \"ancestor\", first)\n"
        "        var b = a\n"
        "        a.assign(left, \"left\", first)\n"
        "        b.assign(right, \"right\", first)\n",
        PART_DIVERGE);
    put_gene(to, g,
             "        (a, b)\n    }\n"
             "    private provides merged(a: $NReplica, b: $NReplica) -> $NReplica {\n"
             "        var both = a\n"
             "        both.merge(b)\n"
             "        both\n    }\n");
}

/* The third replica has the id of another and uses the same times, like a dishonest one. It is
   either a state or a delta. */
static void write_laws(CrdtText *to, const CrdtGene *g)
{
    put_gene(to, g,
             "    private provides forge(ancestor: $N, value: $N, is_delta: Bool) -> $NReplica {\n"
             "        let time = hybrid_clock.HybridTime {}\n"
             "        let forged = $NReplica::from_value(if is_delta { ancestor } else { value },"
             " \"ancestor\", time)\n"
             "        let delta = forged.assign(value, \"left\", time)\n"
             "        if is_delta { delta } else { forged }\n    }\n"
             "    provides is_commutative(" SCENARIO ", third: $N, is_delta: Bool) {\n"
             "        let (a, b) = Self::diverge(" ARGUMENTS ")\n"
             "        let c = Self::forge(ancestor, third, is_delta)\n"
             "        assert(crdt.is_same(Self::merged(a, b), Self::merged(b, a)))\n"
             "        assert(crdt.is_same(Self::merged(a, c), Self::merged(c, a)))\n    }\n"
             "    provides is_associative(" SCENARIO ", third: $N, is_delta: Bool) {\n"
             "        let (a, b) = Self::diverge(" ARGUMENTS ")\n"
             "        let c = Self::forge(ancestor, third, is_delta)\n"
             "        assert(crdt.is_same(Self::merged(Self::merged(a, b), c),"
             " Self::merged(a, Self::merged(b, c))))\n    }\n"
             "    provides is_idempotent(" SCENARIO ") {\n"
             "        let (a, b) = Self::diverge(" ARGUMENTS ")\n"
             "        let both = Self::merged(a, b)\n"
             "        assert(crdt.is_same(Self::merged(both, both), both))\n"
             "        assert(crdt.is_same(Self::merged(both, b), both))\n    }\n");
}

/* The prover cannot reason about whole replicas, so this code computes the merged value from the
   three values alone. `dolc test` compares it with a real merge. */
static void write_model(CrdtText *to, const CrdtGene *g)
{
    put(to, g, "        let counters = $NMergeCounters {\n", PART_COUNT_MODEL);
    put(to, g, "        }\n        let expected = $N {\n", PART_MODEL);
    put_gene(to, g, "        }\n");
}

static void write_constraint_check(CrdtText *to, const CrdtGene *g)
{
    put_gene(to, g,
             "    provides keeps_constraints(" SCENARIO ") -> Option<$N> {\n"
             "        if not Self::is_possible(ancestor, left, right) { return None }\n");
    write_model(to, g);
    put_gene(
        to, g,
        "        Some(expected)\n    }\n"
        "    provides follows_strategies(" SCENARIO ") {\n"
        "        let (a, b) = Self::diverge(" ARGUMENTS ")\n"
        "        let actual = Self::merged(a, b).to_value()\n"
        "        if actual.is_err() or not Self::is_possible(ancestor, left, right) { return }\n");
    write_model(to, g);
    put_gene(to, g, "        assert(crdt.is_same(actual.unwrap(), expected))\n    }\n");
}

static void write_description(CrdtText *to, const CrdtGene *g)
{
    put(to, g,
        "    private provides show(replica: $NReplica) -> String {\n"
        "        \"$N { \" + [\n",
        PART_SHOW);
    put_gene(
        to, g,
        "        ].join(\", \") + \" }\"\n    }\n"
        "    private provides describe(" SCENARIO ") -> List<String> {\n"
        "        let (a, b) = Self::diverge(" ARGUMENTS ")\n"
        "        let start = $NReplica::from_value(ancestor, \"\", hybrid_clock.HybridTime {})\n"
        "        [\n"
        "            \"both replicas start as \" + Self::show(start),\n"
        "            \"one is updated to \" + Self::show(a),\n"
        "            \"the other is updated to \" + Self::show(b),\n"
        "            \"their merge is \" + Self::show(Self::merged(a, b))\n"
        "        ]\n    }\n");
}

void crdt_write_checks(CrdtText *to, const CrdtGene *g)
{
    write_scenario(to, g);
    write_laws(to, g);
    write_constraint_check(to, g);
    write_description(to, g);
    put_gene(to, g, "}\n");
}
